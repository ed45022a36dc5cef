// This file is no part of the lesson. It opens the logs that earlier answers wrote.
// solutions/from-scratch/shards/upgrade.md tells their owners what to do.
//
// The size of a parcel decides a freeze. One earlier toJSON escaped each <, > and & in six bytes,
// and the next did not, so the two decided some freezes differently. Neither signed its log, but
// they disagree only where the data has those characters, so their spelling usually tells them apart.
// Where it does not, the operator must: a wrong guess would lose writes.

package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"log"
	"os"
	"slices"
)

const askOperator = `wal does not show how entry %d, the freeze of shard %q for move %d, was decided. Nothing has been changed. ` +
	`If this group has answered 421 for the shard because of that freeze, or another group has installed it, start once with OLD_FREEZE=accepted. ` +
	`If neither, start with OLD_FREEZE=refused. All nodes must agree: see solutions/from-scratch/shards/upgrade.md in the course`

// settleOldFreezes writes into the log how each such freeze was decided, so that every later replay
// and every follower decides the same. It must run before anything else rewrites the log.
func (n *Node) settleOldFreezes() {
	entries := n.log.From(n.log.First().Index)
	if !slices.ContainsFunc(entries, isOldFreeze) {
		return
	}
	disputed := n.disputedPhases(entries)
	if len(disputed) == 0 {
		return
	}
	first, last := disputed[0], disputed[len(disputed)-1]
	decision := cmp.Or(n.decisionBySpelling(first.Term, last.Term), os.Getenv("OLD_FREEZE"))
	if decision != "refused" && decision != "accepted" {
		must(fmt.Errorf(askOperator, first.Index, phaseIn(*first).Shard, phaseIn(*first).Move))
	}
	for _, e := range disputed {
		e.Command.Limit = maxParcel
		if decision == "refused" {
			e.Command.Op = "refused" // Apply answers 400 to what it does not know
		}
	}
	backup := fmt.Sprint("wal.disputed-", first.Index)
	replaceFile(backup, readFile("wal"))
	n.log.Replace(entries)
	log.Printf("the freeze in entry %d counts as %s. The old log is in %s", first.Index, decision, backup)
}

// disputedPhases returns the freezes that only escaping makes too large, and the drops that rely on them.
func (n *Node) disputedPhases(entries []Entry) (disputed []*Entry) {
	defer n.restoreSnapshot() // the entries may not be committed
	n.store.Owner = cmp.Or(n.store.Owner, startedAs())
	skipped := map[Step]bool{}
	for i, e := range entries {
		phase := phaseIn(e)
		freeze := Step{Do: "freeze", Shard: phase.Shard, Move: phase.Move}
		switch {
		case isOldFreeze(e) && n.store.isDue(freeze) && fitsOnlyUnescaped(n.store.pack(freeze)):
			disputed = append(disputed, &entries[i])
			skipped[freeze] = true
		case phase.Do == "drop" && skipped[freeze] && n.store.isDue(freeze):
			disputed = append(disputed, &entries[i])
		default:
			n.store.ApplyOnce(e.Command)
		}
	}
	return disputed
}

// decisionBySpelling returns how the disputed phases of those terms were decided, or "" if the log does not show it.
// The answer that escapes came first, and an upgrade begins a new term.
func (n *Node) decisionBySpelling(firstTerm, lastTerm int) string {
	lines := slices.Collect(bytes.Lines(readFile("wal")))
	if unescaped := slices.IndexFunc(lines, hasEscapable); unescaped >= 0 {
		if n.log.entries[unescaped].Term <= firstTerm {
			return "accepted" // the second answer was already running, or has replayed and rewritten them
		}
		return ""
	}
	entries := n.log.From(n.log.First().Index)
	entries[0].Snapshot = toJSON(n.store) // as read from the file, it still has its escapes
	for _, e := range entries {
		if e.Term >= lastTerm && hasEscapable(toJSON(e)) {
			return "refused" // the first answer was still running
		}
	}
	return ""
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
