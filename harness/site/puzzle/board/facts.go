//go:build board

package main

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// deadEnd returns why the puzzle can no longer be won, or "". The facts are about disks, so it gives no verdict
// while a leader or a candidate of an earlier term may still hear a yes.
func (b *board) deadEnd() string {
	mayHearYes := func(c *call) bool {
		return c.caller.node.role != follower && c.caller.node.currentTerm < b.latestTerm()
	}
	if b.isWon || slices.ContainsFunc(b.calls, mayHearYes) {
		return ""
	}
	if i := slices.IndexFunc(b.DeadEnds, b.meets); i >= 0 {
		return b.DeadEnds[i].Says
	}
	if slices.Contains(b.Won.If, soldTwice) && len(b.requests) == 0 && b.isOn("a booking", "every disk") {
		return "Every node has the same booking now. Whichever of them leads, the next client hears “taken”."
	}
	return ""
}

func (b *board) meets(c Condition) bool {
	fails := func(fact string) bool { return !b.holds(fact) }
	return !slices.ContainsFunc(c.If, fails) && !slices.ContainsFunc(c.Unless, b.holds)
}

// holds reports whether a fact is true. These are about the present:
//
//	n1 leads
//	n1 has entry 3
//	Alice is on n1                  or: on a disk, on a quorum, on every disk. "a booking" is Alice's or Bob's
//	a log with Alice can win        it is at least as up to date as the logs of a quorum
//	an old leader is left
//	2 moves were made
//	8 messages were delivered       at least that many moves have delivered something
//
// Any other fact is something that has happened: a kind of harm in harms.go, "Alice has a ticket",
// "somebody has a ticket", "a map gave the seat to Alice", "n1 was killed" or "a disk was wiped".
func (b *board) holds(fact string) bool {
	if name, ok := strings.CutSuffix(fact, " leads"); ok {
		return b.machine(name).leads()
	}
	if name, index, ok := strings.Cut(fact, " has entry "); ok {
		return slices.ContainsFunc(b.machine(name).boxes(), func(box Box) bool { return fmt.Sprint(box.Index) == index })
	}
	if content, place, ok := strings.Cut(fact, " is on "); ok {
		return b.isOn(content, place)
	}
	if content, ok := strings.CutSuffix(strings.TrimPrefix(fact, "a log with "), " can win"); ok {
		return slices.ContainsFunc(b.machines, func(m *machine) bool { return m.has(content) && b.canWin(m) })
	}
	if moves, ok := strings.CutSuffix(fact, " moves were made"); ok {
		return moves == fmt.Sprint(len(b.narrative))
	}
	if count, ok := strings.CutSuffix(fact, " messages were delivered"); ok {
		least, err := strconv.Atoi(count)
		must(err)
		isOther := func(s Step) bool { return !strings.HasPrefix(s.Move, "deliver") }
		return len(slices.DeleteFunc(slices.Clone(b.narrative), isOther)) >= least
	}
	if fact == "an old leader is left" {
		return slices.ContainsFunc(b.machines, b.isOld)
	}
	return b.happened[fact]
}

func (b *board) isOn(content, place string) bool {
	if content == "a booking" {
		return b.isOn("Alice", place) || b.isOn("Bob", place)
	}
	if m := b.machine(place); m != nil {
		return m.has(content)
	}
	least := map[string]int{"a disk": 1, "a quorum": len(b.machines)/2 + 1, "every disk": len(b.machines)}[place]
	copies := map[Box]int{}
	for _, m := range b.machines {
		for _, box := range m.boxes() {
			copies[box]++
			if box.Content == content && copies[box] == least {
				return true
			}
		}
	}
	return false
}

func (b *board) canWin(m *machine) bool {
	last, votes := m.log.Last(), 0
	for _, voter := range b.machines {
		if voter.node.upToDate(RequestVoteArgs{LastLogIndex: last.Index, LastLogTerm: last.Term}) {
			votes++
		}
	}
	return votes >= m.node.quorum()
}
