package raftrules

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"zeyrho/harness/judge/raft/raftwatch"
)

// This file gives contents to the entries of played leaders, whose logs hold only terms. Such a log begins with the
// entries that the store's own leader began with, a no-op for instance. After those come copies of one of its
// writes. Only the index, the term and the counters are changed. learn_entries.go checks that this is enough.

// playedEntry is an entry in the log of a played node.
type playedEntry struct {
	fields  jsonObject
	origin  origin
	highest map[string]int // for each counter, its highest value in the log up to here
}

// origin says where the contents of an entry come from.
type origin int

const (
	replayed origin = iota // the opening, like those of all entries before it
	copied                 // the sample
	own                    // the node, which has made this very entry
)

// cannotCopyReason is why a store is sent no entries but its own.
const cannotCopyReason = "the judge cannot make entries that your node accepts: they depend on their index or term in a way that it doesn't know, as a checksum would"

// prepareEntries gives contents to the entries that sender has put into m.
func (c *conversation) prepareEntries(sender *peer, m raftwatch.Message) {
	if len(m.Entries) == 0 {
		return
	}
	previous := c.entryOf(sender, min(m.Prev.Index, sender.lastEntry().Index))
	for _, at := range m.Entries {
		previous = c.entryAfter(previous, at)
		c.skipUnlessApplicable(previous.origin == own || !c.refusesCopies, cannotCopyReason)
	}
}

// entryOf returns the entry at index in the log of p.
func (c *conversation) entryOf(p *peer, index int) playedEntry {
	e := playedEntry{highest: c.counters}
	for i := 1; i <= index; i++ {
		e = c.entryAfter(e, p.entryAt(i))
	}
	return e
}

// reachesSnapshotCounters reports whether the log of p, filled with copies up to the end of the store's snapshot, has
// that snapshot's counters. It does not if it has more no-ops, for instance.
func (c *conversation) reachesSnapshotCounters(p *peer) bool {
	if len(c.counters) == 0 || len(c.snapshotLog) == 0 {
		return len(c.counters) == 0
	}
	kept := c.playedEntries
	c.playedEntries = maps.Clone(kept) // p may never make these entries
	defer func() { c.playedEntries = kept }()

	filled := &peer{term: c.snapshot.Last.Term, log: slices.Clone(p.log)}
	filled.propose(c.snapshot.Last.Index - p.lastEntry().Index)
	covered := parseObject(c.snapshotLog[len(c.snapshotLog)-1])
	for name, highest := range c.entryOf(filled, c.snapshot.Last.Index).highest {
		if want, _ := covered.number(name); highest != want {
			return false
		}
	}
	return true
}

// entryAfter returns the entry at a position, and makes it if it is new.
func (c *conversation) entryAfter(previous playedEntry, at raftwatch.Position) playedEntry {
	body := c.ownEntry(at)
	if e, found := c.playedEntries[at]; found && (body == nil || e.origin == own) {
		return e
	}

	var e playedEntry
	switch {
	case body != nil:
		e.fields, e.origin = parseObject(body), own
	case previous.origin == replayed && at.Index <= len(c.opening):
		e.fields, e.origin = parseObject(c.opening[at.Index-1]), replayed
	default:
		e.fields, e.origin = c.copySample(entrySample), copied
		for name, highest := range previous.highest {
			e.fields[name] = encodeJSON(highest + 1)
		}
	}
	e.fields.set("index", at.Index)
	e.fields.set("term", at.Term)

	e.highest = maps.Clone(previous.highest)
	for name, highest := range previous.highest {
		if value, ok := e.fields.number(name); ok {
			e.highest[name] = max(highest, value)
		}
	}
	c.playedEntries[at] = e
	return e
}

// ownEntry returns the entry that the store has made at that position, or nil.
func (c *conversation) ownEntry(at raftwatch.Position) json.RawMessage {
	if body := c.ownEntries[at]; body != nil {
		return body
	}
	return c.sentEntries[at]
}

// ownLog returns the node's entries in the log of p, from index 1 up to last or the first that is not the node's.
func (c *conversation) ownLog(p *peer, last int) (bodies []json.RawMessage) {
	for index := 1; index <= last && c.ownEntry(p.entryAt(index)) != nil; index++ {
		bodies = append(bodies, c.ownEntry(p.entryAt(index)))
	}
	return bodies
}

// describeRequest returns a played node's message for the transcript, with the counters of its entries.
func (c *conversation) describeRequest(m raftwatch.Message) string {
	if len(m.Entries) == 0 || len(c.counters) == 0 {
		return m.String()
	}
	var counters []string
	first, last := c.playedEntries[m.Entries[0]].fields, c.playedEntries[m.End()].fields
	for _, name := range slices.Sorted(maps.Keys(c.counters)) {
		from, _ := first.number(name) // some stores leave out a field that is zero
		text := fmt.Sprint(name, " ", from)
		if to, _ := last.number(name); to != from {
			text += fmt.Sprint("..", to)
		}
		counters = append(counters, text)
	}
	return fmt.Sprintf("%v (%s)", m, strings.Join(counters, ", "))
}

// showLastCopy adds to the transcript the last entry that the judge has made for the node, if there is one.
func (c *conversation) showLastCopy() {
	if e, found := c.playedEntries[c.lastSent]; found && e.origin != own {
		c.recordNote(c.nodeID, "(for reference: the entries that the judge sent earlier were modelled on your own; %v was %.200s)", c.lastSent, encodeJSON(e.fields))
	}
}
