package judge

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"zeyrho/harness/judge/raft/rafttrace"
	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/history"
)

// This file finds out from a history what a run has used of the code that a stage adds.

const (
	checkSnapshot = "Check that a snapshot holds the keys, the version counter and the sessions, with every field (in Go, JSON leaves out those in lower case); " +
		"that loading it restores all of them, and commitIndex; and that the log keeps exactly the entries after it."
	checkCommitAfterRestart = "A start no longer replays the log: each entry must be applied exactly once, when it is committed again."
	checkTermAfterRestart   = "A node must then load its term and its vote, win an election, and commit its old entries along with one of the new term."
	checkOwnTerm            = "Check first that each new entry carries currentTerm, and how you compare the two."
	checkNewLeader          = "Check what a node sets up when it wins, and what it gives up when it steps down."
	checkTxnInLog           = "Check that a transaction takes one new version for all of its writes, and goes into the log whole."
)

// describeUse says what a run has used of a stage, in sentences that follow a colon, or returns "". Most tests
// restart a node, so that counts only for the stage that the reader is working on.
func describeUse(stage int, isCurrent bool, f check.Finding, whole history.History) string {
	h := upToFailure(f, whole)
	restarted := isCurrent && hadFault(h) && eventsOf(h, cause.Restart) != nil
	switch {
	case stage == 5 && isCurrent && eventsOf(whole, cause.LateUnknown) != nil:
		return "a request waits for its entry to be committed, and this one got 500 after some seconds."
	case stage == 5 && restarted:
		return "a node was restarted. " + checkCommitAfterRestart
	case stage == 6:
		return describeSnapshots(h, whole)
	case stage == 7 && eventsOf(whole, cause.LateUnknown) != nil:
		return "a leader now counts replicas only for entries of its own term, and a request got 500 after some seconds. " + checkOwnTerm
	case stage == 7 && len(eventsOf(h, history.Leads)) > 1:
		return describeLeaders(h) + " " + checkNewLeader
	case stage == 7 && sentMessage(h, raftwatch.RequestVote) != nil:
		return sentMessage(h, raftwatch.RequestVote).Node + " asked for votes. " + checkNewLeader
	case stage == 7 && restarted:
		return "a node was restarted. " + checkTermAfterRestart
	case stage == 8 && involvesTxn(f, h):
		return "a transaction came before the failure. " + checkTxnInLog
	}
	return ""
}

// upToFailure returns h without the events that came too late to have caused f.
func upToFailure(f check.Finding, h history.History) history.History {
	until := rafttrace.EndOf(h, f.Ops)
	isFailure := func(e history.Event) bool {
		return e.Kind == history.Broken || e.Kind == history.Overdue || e.Kind == history.Crash
	}
	if i := slices.IndexFunc(h.Events, isFailure); until == 0 && i >= 0 {
		until = h.Events[i].At
	}
	h.Events = slices.DeleteFunc(slices.Clone(h.Events), func(e history.Event) bool { return until > 0 && e.At > until })
	return h
}

// describeSnapshots says what was seen of snapshots before the failure or, if nothing was, at the end of the whole run.
func describeSnapshots(h, whole history.History) string {
	var seen []string
	if starts := eventsOf(h, cause.SnapshotAtStart); starts != nil {
		seen = append(seen, fmt.Sprintf("%s was restarted from the snapshot in %q", nodeInWords(starts[0].Node), starts[0].Text))
	}
	if m := sentMessage(h, raftwatch.InstallSnapshot); m != nil {
		seen = append(seen, fmt.Sprintf("%s sent %s a snapshot", m.Node, m.To))
	}
	if ends := eventsOf(whole, cause.SnapshotAtEnd); seen == nil && ends != nil {
		return fmt.Sprintf("by its end, %s had taken a snapshot, in %q. Check what log compaction does to the store, to the indexes, and to clients that are waiting.",
			nodeInWords(ends[0].Node), ends[0].Text)
	}
	if seen == nil {
		return ""
	}
	return strings.Join(seen, ", and ") + ". " + checkSnapshot
}

func nodeInWords(name string) string {
	if name == rig.ServerName {
		return "your store"
	}
	return name
}

// describeLeaders names the last two leaders. There must be two.
func describeLeaders(h history.History) string {
	all := eventsOf(h, history.Leads)
	before, now := all[len(all)-2], all[len(all)-1]
	return fmt.Sprintf("after %s had led, %s won the election of term %s.", before.Node, now.Node, cmp.Or(now.Term, "0"))
}

// sentMessage returns the last request of a kind, or nil.
func sentMessage(h history.History, kind raftwatch.Kind) *history.Event {
	for _, e := range slices.Backward(h.Events) {
		if e.Kind == history.Message && e.Code == string(kind) {
			return &e
		}
	}
	return nil
}

// involvesTxn reports whether a transaction has written a key that shows f, or came before a start that failed.
func involvesTxn(f check.Finding, h history.History) bool {
	blamed := map[string]bool{}
	for _, op := range check.Cited(h, f) {
		blamed[op.Key] = true
	}
	return slices.ContainsFunc(h.Ops, func(op history.Op) bool {
		wroteBlamed := slices.ContainsFunc(op.Writes, func(w history.Item) bool { return blamed[w.Key] })
		return op.Kind == history.Txn && (wroteBlamed || slices.Contains(f.Ops, op.ID) || f.Cause == cause.NotRestarted)
	})
}
