package sharding

import (
	"slices"
	"time"

	"zeyrho/harness/judge/parts/testbed"
)

// This file holds up the reader's mover, as the cases of move_cases.go say.

// moveSearch is an enumeration of moves.
type moveSearch struct {
	moveValues
	atOnce    int               // how many moves are held side by side, if the mover makes that many
	interrupt func([]*heldMove) // what happens to them after the clients have come; may be nil
	hint      string
}

// heldMove is an attempt at a plan, on a shard of its own.
type heldMove struct {
	*movePlan
	shard   *shard
	groups  map[moveTarget]*testbed.Group
	clients []*shardClient
	trap    *trap
	ops     []*operation // the first is the one that is held

	isReached bool // the shard was at the plan's moment when the clients came
}

// watchMove returns the moments before and after each kind of step that the mover sends for a move.
func (m *moverModel) watchMove() (moments []moment) {
	sh := m.newShards(1)[0]
	m.moveTo(sh, m.otherThan(sh.owner), "")
	m.awaitDrops(sh)
	for _, p := range m.relay.passagesOf(sh.name) {
		if before := (moment{p.Do, false}); !slices.Contains(moments, before) {
			moments = append(moments, before, moment{p.Do, true})
		}
	}
	return moments
}

// enumerate runs cases with every pair of values, and records how many pairs it has reached.
func (m *moverModel) enumerate(search moveSearch) {
	const mostMisses = 3
	var reached []moveCase
	for left := search.cover(m.Rand); len(left) > 0 && !m.Over(); {
		m.NewNarrative()
		batch := m.beginMoves(left[:min(search.atOnce, len(left))])
		left = left[len(batch):]
		held := m.awaitTraps(batch)
		for _, h := range held {
			m.letClientsIn(h)
		}
		if search.interrupt != nil {
			search.interrupt(held)
		}
		m.finishMoves(batch, search.hint)

		for _, h := range batch {
			if h.isReached {
				reached = append(reached, h.cases...)
			} else if h.misses++; h.misses < mostMisses {
				left = append(left, h.movePlan)
			}
		}
		search.atOnce = max(1, len(held))
	}

	possible, missed := search.table().Count(reached)
	m.RecordPairs(possible, missed)
	for _, at := range everyMoment {
		if !slices.ContainsFunc(reached, func(c moveCase) bool { return c.at == at }) {
			m.Abandon("your mover is held up %s", at)
		}
	}
	if len(missed) > 0 {
		m.RecordUntested("some moves could not be held at the chosen phase, so not every pair of values was tried")
	}
}

// beginMoves fills a new shard for each plan, and then asks for all the moves.
func (m *moverModel) beginMoves(plans []*movePlan) (batch []*heldMove) {
	for _, plan := range plans {
		h := &heldMove{movePlan: plan, shard: m.newShards(1)[0]}
		m.explaining(h.shard, "", func() { m.fillSource(h) })
		from := h.shard.owner
		to := m.otherThan(from)
		h.groups = map[moveTarget]*testbed.Group{toSource: from, toDestination: to, toThirdGroup: m.otherThan(from, to)}
		batch = append(batch, h)
	}
	leader := m.AwaitLeader(m.shardMap)
	for _, h := range batch {
		m.relay.setOrder(h.shard.name, h.order)
		h.trap = m.relay.setTrap(h.shard.name, h.at)
		h.ops = []*operation{m.begin(leader, h.shard, h.groups[toDestination])}
	}
	return batch
}

// awaitTraps waits until one trap has sprung, and a little longer for the others. It returns the moves that are held.
func (m *moverModel) awaitTraps(batch []*heldMove) (held []*heldMove) {
	const patience = 200 * time.Millisecond
	isDecided := func(h *heldMove) bool {
		isOptional := !slices.Contains(everyMoment, h.at)
		return h.trap.sprung.Load() || isOptional && h.ops[0].isAnswered()
	}
	if !m.Within(m.Limit(), func() bool { return slices.ContainsFunc(batch, isDecided) }) {
		m.FailLate(m.Limit(), "Your mover was asked to move shard %s, and has sent no %s.", batch[0].shard.name, batch[0].at.do)
	}
	m.Within(patience, func() bool { return !slices.ContainsFunc(batch, func(h *heldMove) bool { return !isDecided(h) }) })

	for _, h := range batch {
		if h.trap.sprung.Swap(true) { // one that has not sprung never will
			held = append(held, h)
			m.Tell(testbed.Line{To: "mover", Topic: h.shard.name, Text: h.moveFault.String()})
		}
	}
	return held
}

// finishMoves gives each held message its fate. Then it settles the shards, and lets the late copies arrive.
func (m *moverModel) finishMoves(batch []*heldMove, hint string) {
	var ops []*operation
	for _, h := range batch {
		h.trap.fate <- h.fate
		ops = append(ops, h.ops...)
	}
	m.await(ops, hint)

	for _, h := range batch {
		m.writeAnywhere(h.shard)
		if wasOvertaken := len(h.ops) > 1; wasOvertaken {
			m.settle(h.shard, hint)
		} else {
			m.settleAt(h.shard, h.groups[h.next], hint)
		}
		m.relay.deliverCopies(m.Rand, func(msg message) bool { return msg.topic == h.shard.name })
		m.followShard(h)
	}
}
