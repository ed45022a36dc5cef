package raftrules

import (
	"encoding/json"
	"slices"
	"time"

	"zeyrho/harness/judge/raft/raftwatch"
)

// This file finds out what a store's entries look like, and whether the judge can make more of them.

// alikeWrites is how many equal writes are compared. A field is a counter only if it rises by one from each to the next.
const alikeWrites = 3

// sampleEntries lets the node, which has sent first, make a few more entries. They are all for the same write, and
// come one at a time, so that none shares an entry. It returns the terms of the sampled log, from index 0.
func (c *conversation) sampleEntries(first *call) (terms []int) {
	latest := first
	for range alikeWrites {
		write := c.put()
		sent := c.happensWithin(maxWait, func(m *call) bool {
			if m != nil && hasEntries(m) && m.End().Index > latest.End().Index {
				latest = m
				return true
			}
			write = c.retryWrite(write)
			return false
		})
		if !sent {
			break
		}
	}

	last := latest.End()
	c.keepSample(entrySample, c.ownEntry(last))
	holder := c.peerWith(last)
	if holder == nil { // the leader has left out the beginning of its log
		return []int{0}
	}
	c.sampledLog = c.ownLog(holder, last.Index)
	c.counters = findCounters(c.sampledLog)
	return slices.Clone(holder.log[:1+len(c.sampledLog)])
}

// findCounters returns the counters in a log that ends with alikeWrites, and the value of each before it began to rise.
func findCounters(log []json.RawMessage) map[string]int {
	if len(log) < alikeWrites {
		return nil
	}
	counters := map[string]int{}
	last := parseObject(log[len(log)-1])
	for name := range last {
		end, _ := last.number(name)
		run := 0
		for _, body := range slices.Backward(log) {
			if value, ok := parseObject(body).number(name); !ok || value != end-run {
				break
			}
			run++
		}
		if run >= alikeWrites && raftwatch.FoldName(name) != "index" {
			counters[name] = end - run
		}
	}
	return counters
}

// tryCopies finds out whether the store refuses the judge's entries, although it takes as many of its own, which have
// those terms. A store that takes neither has a bug, for the rules to find.
func (s *suite) tryCopies(follower *conversation, terms []int) {
	if len(s.sampledLog) < alikeWrites {
		return
	}
	log := slices.Clone(terms)
	for index := 1; index < len(log) && s.holdsElections; index++ {
		log[index]++
	}
	shortened := s.sampledLog[:len(s.sampledLog)-(alikeWrites-1)] // copies stand in for the rest
	if follower.takesLog(log, shortened) {
		return
	}

	// That follower has had other messages, so new ones must show the difference.
	isTaken := func(log []int, opening []json.RawMessage) (taken, started bool) {
		c := s.newConversation(s.ctx)
		defer c.close()
		c.run(func(c *conversation) { c.startNode(2) })
		return c.verdict == Kept && c.takesLog(log, opening), c.verdict == Kept
	}
	if taken, started := isTaken(log, shortened); started && !taken {
		s.refusesCopies, _ = isTaken(terms, s.sampledLog)
	}
}

// takesLog reports whether the node, whose log is empty, accepts entries of those terms and lives through their commit.
func (c *conversation) takesLog(log []int, opening []json.RawMessage) bool {
	c.opening = opening
	leader := &peer{term: 3 * termJump, log: log}
	accepts := func(m raftwatch.Message) bool {
		c.prepareEntries(leader, m)
		r, replied := replyIn(c.postRaw(1, m), m)
		return replied && r.Success
	}

	last := leader.lastEntry().Index
	if !accepts(leader.appendRequest(0, last)) {
		return false
	}
	leader.commitIndex = last
	if !accepts(leader.appendRequest(last, last)) {
		return false
	}
	time.Sleep(5 * pollInterval) // it may apply them in the background
	return accepts(leader.appendRequest(last, last))
}
