package main

// This file has the mistakes that show only if the power fails at one moment. Most are in designs that stage 08
// does not have. The switches that begin with "right-" choose such a design without its mistake.

import (
	"bytes"
	"encoding/json"
	"os"
	"strings"
)

// The node's lock guards these.
var (
	installing    bool   // it is installing a snapshot
	postponedVote []byte // the contents of a file that it has yet to write
	appending     bool   // it is handling an AppendEntries
)

func skipsSync(name string) bool {
	return name == "." && installing && wrong("snapshot-name-is-not-synced") ||
		name == "wal.new" && installing && wrong("snapshot-is-renamed-unsynced")
}

// replaceWrongly reports whether it has done the work of replaceFile.
func replaceWrongly(name string, data []byte) bool {
	switch {
	case name == "vote" && (wrong("vote-before-term") || wrong("right-term-before-vote")):
		term, votedFor, _ := bytes.Cut(data, []byte(" "))
		if wrong("vote-before-term") {
			replaceFile("voted", votedFor)
		}
		replaceFile("term", term)
		replaceFile("voted", votedFor)
		return true
	case name == "vote" && appending && wrong("right-entries-before-term"):
		postponedVote = data
		return true
	case name == "vote" && wrong("overwrites-its-vote"):
		must(os.WriteFile(name, data, 0o644))
		fsync(name)
		fsync(".")
		return true
	}
	return false
}

func readVote() []byte {
	if term := readFile("term"); term != nil {
		return []byte(string(term) + " " + string(readFile("voted")) + " 0")
	}
	return readFile("vote")
}

func beginAppend() (end func()) {
	appending = true
	return func() {
		appending = false
		if postponedVote != nil {
			replaceFile("vote", postponedVote)
			postponedVote = nil
		}
	}
}

func writeTemporary(name string, data []byte, perm os.FileMode) error {
	flag := choose("keeps-the-end-of-a-leftover", os.O_TRUNC, 0) | choose("fails-on-a-leftover", 0, os.O_EXCL)
	file, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|flag, perm)
	must(err)
	defer file.Close()
	_, err = file.Write(data)
	return err
}

func renameWrongly(from, to string) error {
	if wrong("removes-before-renaming") {
		os.Remove(to)
	}
	return os.Rename(from, to)
}

// truncateInPlace reports whether it has done the work of Truncate.
func (l *Log) truncateInPlace(index int) bool {
	if !wrong("truncation-is-not-synced") && !wrong("right-truncates-in-place") {
		return false
	}
	l.entries = l.entries[:index-l.First().Index]
	must(l.file.Truncate(int64(len(toJSON(l.entries...)))))
	if wrong("right-truncates-in-place") {
		fsync("wal")
	}
	return true
}

// repairWrongly is called with a log that may have a torn tail.
func repairWrongly(data []byte) []byte {
	whole := cutAtHole(data)
	if wrong("cuts-at-any-zero") {
		whole, _, _ = bytes.Cut(data, []byte{0})
	}
	if end := bytes.LastIndexByte(whole, '\n') + 1; end < len(data) && wrong("repairs-by-rewriting") {
		must(os.WriteFile("wal", whole[:end], 0o644))
	}
	return whole
}

func hasSnapshotFile() bool {
	return strings.Contains(strings.Join(os.Args[1:], " "), "snapshot-file")
}

// replaceLog writes the log, with its snapshot in a file of its own if that is switched on.
func replaceLog(entries []Entry) {
	first := entries[0]
	if !hasSnapshotFile() || first.Snapshot == nil {
		replaceFile("wal", toJSON(entries...))
		return
	}
	cut := toJSON(append([]Entry{{Index: first.Index, Term: first.Term}}, entries[1:]...)...)
	if wrong("snapshot-file-after-the-cut") {
		replaceFile("wal", cut)
	}
	replaceFile("snapshot", toJSON(first))
	replaceFile("wal", cut)
}

// joinSnapshotFile makes the log begin with the snapshot in that file, if there is one.
func (l *Log) joinSnapshotFile() {
	var first Entry
	if json.Unmarshal(readFile("snapshot"), &first) != nil || first.Index < l.First().Index {
		return
	}
	if first.Index > l.First().Index && wrong("snapshot-file-is-replayed-over") && first.Index <= l.Last().Index {
		l.entries[0].Snapshot = first.Snapshot
		return
	}
	wasCut := first.Index == l.First().Index
	var later []Entry
	if first.Index <= l.Last().Index && (l.At(first.Index).Term == first.Term || wrong("snapshot-file-keeps-a-stale-log")) {
		later = l.From(first.Index)[1:]
	}
	l.entries = append([]Entry{first}, later...)
	if !wasCut {
		l.Replace(l.entries)
	}
}

// syncInBackground reports whether it has begun a leader's sync, for which nobody waits.
func syncInBackground(file *os.File) bool {
	if theNode == nil || theNode.role != leader || len(theNode.peers) == 0 || !wrong("counts-its-copy-before-its-sync") {
		return false
	}
	go file.Sync()
	return true
}
