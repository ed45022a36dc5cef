package main

import (
	"encoding/json"
	"log"
	"time"
)

const snapshotEvery = 100 // entries; few, so that you see it happen

// compact replaces the committed entries with their outcome: a snapshot of the store. The
// snapshot becomes the log's first entry, so no crash can come between saving and cutting.
func (n *Node) compact() {
	if n.commitIndex-n.log.First().Index < snapshotEvery {
		return
	}
	entries := n.log.From(n.commitIndex)
	entries[0].Command = Command{}
	entries[0].Snapshot = toJSON(n.store) // with the version and the sessions, not only the items
	n.log.Replace(entries)
}

// restoreSnapshot sets the store to what it was at the log's first entry.
func (n *Node) restoreSnapshot() {
	first := n.log.First()
	n.store = NewStore()
	if first.Snapshot != nil {
		must(json.Unmarshal(first.Snapshot, n.store))
	}
	n.commitIndex = first.Index
}

type InstallSnapshotArgs struct {
	Term         int
	LastIncluded Entry // the leader's first entry, with the snapshot in it
}

func (n *Node) sendSnapshot(p *Peer) {
	if time.Since(p.refusedAt) < time.Second { // it would only refuse again
		return
	}
	first := n.log.First()
	args := InstallSnapshotArgs{Term: n.currentTerm, LastIncluded: first}
	reply, ok := n.callWithoutLock(p, "InstallSnapshot", args)
	if ok && !reply.Success {
		p.refusedAt = time.Now()
	}
	if ok && reply.Success {
		p.matchIndex = first.Index
		p.nextIndex = first.Index + 1
	}
}

// InstallSnapshot runs on a follower that is too far behind for AppendEntries.
// Success means the same: my disk has your log up to this entry.
func (n *Node) InstallSnapshot(args InstallSnapshotArgs) Reply {
	n.mu.Lock()
	defer n.mu.Unlock()
	if !n.follow(args.Term) {
		return Reply{Term: n.currentTerm, Success: false}
	}
	if !isStore(args.LastIncluded.Snapshot) {
		log.Print("refused a snapshot that holds no store")
		return Reply{Term: n.currentTerm, Success: false}
	}
	// A snapshot that comes late must not wipe out entries that we have acknowledged since.
	if !n.log.Has(args.LastIncluded.Index, args.LastIncluded.Term) {
		n.log.Replace([]Entry{args.LastIncluded})
		n.restoreSnapshot()
	}
	return Reply{Term: n.currentTerm, Success: true}
}

// isStore reports whether a snapshot can be restored. Ask before it replaces the log, not after.
func isStore(snapshot json.RawMessage) bool {
	s := NewStore()
	s.Items = nil // or any JSON object would pass for an empty store
	return json.Unmarshal(snapshot, s) == nil && s.Items != nil && s.Sessions != nil
}
