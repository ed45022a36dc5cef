package world

import (
	"bytes"
	"fmt"
	"slices"

	"zeyrho/steps/05-replication/node"
)

// The verdict has two inputs: the synced part of every node's log, whether the node is up or down,
// and the client's history. It never asks who leads, because a node can be wrong about that.
//
//   - An acknowledged write is lost while the most up-to-date log of its group lacks it. That is the
//     log that Raft's election would choose, and every older log is truncated to match it.
//   - A read is stale if its value had been overwritten by an acknowledged write before the read began.

// receipt is a log entry that a group has acknowledged. A write has one, and a payment up to three.
type receipt struct {
	node.Entry
	differs map[node.ID]bool // for each node that has this position, whether it has another record there
	loss    string           // why the entry is lost; empty if it is not
}

// receiptFor returns the receipt for an entry that its leader has just applied.
func (w *World) receiptFor(at node.Position) *receipt {
	entries, _ := w.servers[at.Term.Leader()-1].Log.From(at.Index, 0)
	r := &receipt{Entry: entries[0], differs: map[node.ID]bool{}}
	for _, s := range w.members(w.group(at.Term.Leader())) {
		r.differs[s.ID] = at.Index < s.log().First() // no snapshot can have this entry yet
	}
	return r
}

// isOn reports whether a node's disk has the entry. The position alone doesn't tell: a leader whose
// disk was wiped can lead the same term again, and put other records there. A snapshot keeps only
// the position, so the receipt remembers what each log had before it was compacted.
func (r *receipt) isOn(s *server) bool {
	l := s.log()
	_, known := r.differs[s.ID]
	switch {
	case r.Index > l.Synced() || !l.Has(r.Position):
		delete(r.differs, s.ID)
		return false
	case r.Index >= l.First():
		entries, _ := l.From(r.Index, 0)
		r.differs[s.ID] = !bytes.Equal(entries[0].Record, r.Record)
	case !known: // it has installed its leader's snapshot
		r.differs[s.ID] = r.differs[s.replica().Term.Leader()]
	}
	return !r.differs[s.ID]
}

// lastSynced returns the position of the last entry on the node's disk.
func (s *server) lastSynced() node.Position { return s.log().At(s.log().Synced()) }

// copies returns the nodes that have the entry, and the node of its group whose log is the most up
// to date. Of equal logs, it prefers one that has the entry.
func (w *World) copies(r *receipt) (holders []*server, latest *server) {
	for _, s := range w.members(w.group(r.Term.Leader())) {
		has := r.isOn(s)
		if has {
			holders = append(holders, s)
		}
		if latest == nil || latest.lastSynced().Before(s.lastSynced()) || has && latest.lastSynced() == s.lastSynced() {
			latest = s
		}
	}
	return holders, latest
}

// whyLost returns the reason why the entry is lost, or "" if it is not.
func (w *World) whyLost(r *receipt) string {
	holders, latest := w.copies(r)
	if slices.Contains(holders, latest) {
		return ""
	}
	for _, first := range latest.log().BaseAt(latest.log().Synced()).Terms {
		if first.Term > r.Term {
			return fmt.Sprintf("%v took over without it", first.Term.Leader())
		}
	}
	if len(holders) > 0 {
		return fmt.Sprintf("%v has another entry at its index", latest.ID)
	}
	return "no disk has it any more"
}

// lostEntry returns the first of a write's entries that is lost, or nil.
func (q *request) lostEntry() *receipt {
	for _, r := range q.receipts {
		if r.loss != "" {
			return r
		}
	}
	return nil
}

// checkWrites compares the acknowledged writes with the logs. The narrative gets a line whenever
// one is lost, or comes back.
func (w *World) checkWrites() {
	for _, q := range w.asked {
		if !q.succeeded() {
			continue
		}
		wasLost := q.lostEntry() != nil
		for _, r := range q.receipts {
			r.loss = w.whyLost(r)
		}
		switch r := q.lostEntry(); {
		case r != nil && !wasLost:
			q.violation = w.tell("broken", "%s", w.describeLoss(q, r))
		case r == nil && wasLost:
			q.violation = w.tell("recovered", "%s was lost for a while, but is in the most up-to-date log again.", q.text)
		}
	}
}

func (w *World) describeLoss(q *request, r *receipt) string {
	leader := r.Term.Leader()
	if len(q.receipts) == 1 {
		return fmt.Sprintf("%s is lost. %v acknowledged it, but %s.", q.text, leader, r.loss)
	}
	return fmt.Sprintf("%s is lost in group %s. %v acknowledged “%s”, but %s.", q.text, groups[w.group(leader)].Name, leader, written(r.Record), r.loss)
}

// violation returns what the verdict says about a request now, or nil if it never violated a guarantee.
// A running node may still serve a lost write, so the text says why that copy doesn't count.
func (w *World) violation(q *request) *Event {
	r := q.lostEntry()
	if r == nil {
		return q.violation
	}
	text := w.describeLoss(q, r)
	holders, latest := w.copies(r)
	var running []string
	for _, s := range holders {
		if s.Node != nil {
			running = append(running, s.ID.String())
		}
	}
	if len(running) > 0 {
		text += fmt.Sprintf(" It is still on %s, but %v's log is more up to date.", list(running), latest.ID)
	}
	return &Event{q.violation.At, q.violation.Kind, text}
}

// checkRead reports a read that has just succeeded, if it is stale.
func (w *World) checkRead(read *request) {
	if !read.read || !read.succeeded() {
		return
	}
	var missed *request // of the writes that the read must reflect, the one that began last
	for _, q := range w.asked {
		if q.put[read.key] != nil && q.succeeded() && q.told <= read.asked {
			missed = q
		}
	}
	explainsRead := func(q *request) bool {
		overwritten := q != missed && q.succeeded() && q.told <= missed.asked
		return q.put[read.key] != nil && bytes.Equal(q.put[read.key], read.value) && w.outcome(q) != "no" && !overwritten
	}
	if missed == nil || slices.ContainsFunc(w.asked, explainsRead) {
		return
	}
	kind := "broken"
	if missed.lostEntry() != nil {
		kind = "symptom" // the time bar already has a mark for the loss
	}
	read.violation = w.tell(kind, "Stale read: %v answered %s, but %s had already been acknowledged.", read.via, read.text, missed.text)
}
