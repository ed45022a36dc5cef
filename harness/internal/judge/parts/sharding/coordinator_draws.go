package sharding

import (
	"fmt"
	"time"

	"zeyrho/harness/internal/awkward"
	"zeyrho/harness/internal/judge/parts/script"
)

// This file holds what the seed chooses in an episode.

func (e *episode) oneIn(n int) bool { return e.rng.IntN(n) == 0 }

// newValue returns a value that no key of the episode has had.
func (e *episode) newValue() string {
	e.written++
	if e.oneIn(8) {
		return fmt.Sprint(10*e.written, pick(e.rng, awkward.TextValues()))
	}
	return fmt.Sprint(10 * e.written)
}

// shape says which transactions may be drawn.
type shape int

const (
	fullTxn shape = iota // it has a session, writes in every shard, and its conditions hold
	anyTxn
)

// drawTxn draws the episode's main transaction.
func (e *episode) drawTxn(s shape) *clientTxn {
	conditions, writes := e.drawKeys(s)
	if s == anyTxn && e.oneIn(4) {
		e.spoilCondition(conditions)
	}
	if s == anyTxn && e.oneIn(5) {
		return e.newTxn(conditions, writes, "", "", 0)
	}
	return e.newTxn(conditions, writes, e.session, "s", 2)
}

// drawRival draws another client's transaction on the same keys.
func (e *episode) drawRival(s shape) *clientTxn {
	conditions, writes := e.drawKeys(s)
	return e.newTxn(conditions, writes, e.openSession(), fmt.Sprint("r", len(e.model.txns)), 1)
}

// drawKeys decides which keys a transaction reads, at the versions that were last seen, and which it writes.
func (e *episode) drawKeys(s shape) (conditions map[int]script.Item, writes map[int]string) {
	conditions, writes = map[int]script.Item{}, map[int]string{}
	isBlind := e.oneIn(2) // only then can it happen twice
	for key := range e.keys {
		isWritten := s == fullTxn || !e.oneIn(3)
		switch {
		case isWritten && e.oneIn(5):
			writes[key] = absent
		case isWritten:
			writes[key] = e.newValue()
		}
		if !isBlind && !e.oneIn(3) {
			conditions[key] = e.lastSeen[key]
		}
	}
	if len(writes)+len(conditions) == 0 {
		return e.drawKeys(s)
	}
	return conditions, writes
}

// spoilCondition demands that a key which exists is absent. A later delete may make that true.
func (e *episode) spoilCondition(conditions map[int]script.Item) {
	for _, key := range e.rng.Perm(keysPerEpisode) {
		if e.lastSeen[key].Version > 0 {
			conditions[key] = script.Item{}
			return
		}
	}
}

// drawFate draws a fate that a message may meet at a moment.
func (e *episode) drawFate(at moment) fate {
	fates := []fate{pass, delay, duplicate, lose, strand, strand, sayUnknown}
	if !at.after {
		fates = append(fates, sayNoLeader)
	}
	return pick(e.rng, fates)
}

// beginAtRandom sends the main transaction. One message is held, and some others meet a fate.
func (e *episode) beginAtRandom() {
	const mostMessages, mostQuestions = 8, 3
	var moments []moment
	for _, after := range []bool{false, true} {
		for n := range mostMessages {
			moments = append(moments, momentOf(n+1, after))
		}
		for n := range mostQuestions {
			moments = append(moments, moment{questionName(n + 1), after})
		}
	}
	for _, at := range moments {
		if e.oneIn(5) {
			e.setTrap(e.topic, at).fate <- e.drawFate(at)
		}
	}

	t := e.drawTxn(shape(e.rng.IntN(2)))
	if t.hasSession && e.oneIn(2) { // an impatient client
		e.send(t)
	}
	e.beginHeld(t, momentOf(1+e.rng.IntN(4), e.oneIn(2)))
}

// actAtRandom does a few of the things that may come between the messages of a coordinator. None of them demands
// progress, since a coordinator that is only slow may keep its locks.
func (e *episode) actAtRandom() {
	const headStart = 50 * time.Millisecond // of a request whose answer is not awaited
	for range e.rng.IntN(4) {
		switch e.rng.IntN(7) {
		case 0:
			e.keepReading(0)
		case 1:
			e.keepReading(700 * time.Millisecond)
		case 2:
			if e.main.hasSession {
				e.send(e.main)
			}
		case 3:
			e.send(e.drawRival(anyTxn))
		case 4:
			e.overwrite(e.rng.IntN(keysPerEpisode))
		case 5:
			e.deliverLateCopies()
		case 6:
			if e.moving == nil {
				e.beginMove(pick(e.rng, e.shards), pick(e.rng, e.groups))
			}
		}
		e.Sleep(headStart)
	}
}
