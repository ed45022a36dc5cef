// This file is no part of the lesson. It opens the logs that earlier answers wrote.
//
// The size of a parcel decides a freeze. One earlier toJSON escaped each <, > and & in six bytes,
// and the next did not, so the two decided some freezes differently. Neither signed its log, but
// they disagree only where the data has those characters, and then their spelling tells them apart.

package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"log"
	"slices"
)

// settleOldFreezes writes into the log how each such freeze was decided, so that every later replay
// and every follower decides the same. It must run before anything else rewrites the log.
func (n *Node) settleOldFreezes() {
	entries := n.log.From(n.log.First().Index)
	if !slices.ContainsFunc(entries, isOldFreeze) {
		return
	}
	disputed, droppedInTerm := n.replayWithEscapes(entries)
	if len(disputed) == 0 {
		return
	}
	// An upgrade begins a new term, and a mover drops only what was frozen. So a drop in a
	// later term shows that the second answer has run here, even if it had nothing to spell.
	escapedInTerm, escaped := n.spelling(entries)
	wereRefused := escaped && droppedInTerm <= escapedInTerm
	for _, i := range disputed {
		entries[i].Command.Limit = maxParcel
		if wereRefused {
			entries[i].Command.Op = "refused" // Apply answers 400 to what it does not know
		}
	}
	backup := fmt.Sprint("wal.disputed-", entries[disputed[0]].Index)
	replaceFile(backup, readFile("wal"))
	n.log.Replace(entries)
	log.Printf("earlier programs disagree on a freeze in wal. By its spelling, refused=%t. The old log is in %s", wereRefused, backup)
}

// replayWithEscapes returns the places in entries of the freezes that only escaping makes too large.
// It also returns the term of the last drop that relies on one of them, or 0.
func (n *Node) replayWithEscapes(entries []Entry) (disputed []int, droppedInTerm int) {
	defer n.restoreSnapshot() // the entries may not be committed
	n.store.Owner = cmp.Or(n.store.Owner, startedAs())
	refused := map[Step]bool{}
	for i, e := range entries {
		phase := phaseIn(e)
		freeze := Step{Do: "freeze", Shard: phase.Shard, Move: phase.Move}
		switch {
		case isOldFreeze(e) && n.store.isDue(freeze) && fitsOnlyUnescaped(n.store.pack(freeze)):
			disputed = append(disputed, i)
			refused[freeze] = true
		case phase.Do == "drop" && refused[freeze] && n.store.isDue(freeze):
			droppedInTerm = e.Term
		default:
			n.store.ApplyOnce(e.Command)
		}
	}
	return disputed, droppedInTerm
}

// spelling reports whether the log's writer escaped, and if so, the last term that shows it.
func (n *Node) spelling(entries []Entry) (term int, escaped bool) {
	if hasEscapable(readFile("wal")) {
		return 0, false
	}
	for _, e := range slices.Backward(entries) {
		if hasEscapable(toJSON(e)) {
			return e.Term, true
		}
	}
	if hasEscapable(toJSON(n.store)) {
		return entries[0].Term, true
	}
	// The characters are hidden in base64: in a parcel, or in a part of a two-phase commit.
	// Another node has spelt those, and we take it that it ran the same program.
	isUnescaped := func(e Entry) bool {
		return hasEscapable(phaseIn(e).Value) || e.Command.Op == "part" && hasEscapable(e.Command.Value)
	}
	return entries[0].Term, !slices.ContainsFunc(entries, isUnescaped)
}

func hasEscapable(text []byte) bool { return bytes.ContainsAny(text, "<>&") }

func fitsOnlyUnescaped(parcel []byte) bool {
	var escaped bytes.Buffer
	json.HTMLEscape(&escaped, parcel)
	return len(parcel) <= maxParcel && escaped.Len() > maxParcel
}

// isOldFreeze reports whether an entry is a freeze that does not say under which limit it was decided.
func isOldFreeze(e Entry) bool { return e.Command.Limit == 0 && phaseIn(e).Do == "freeze" }

// phaseIn returns the phase that an entry holds, or the zero value.
func phaseIn(e Entry) StepArgs {
	var args StepArgs
	if e.Command.Op != "step" || json.Unmarshal(e.Command.Value, &args) != nil {
		return StepArgs{}
	}
	return args
}
