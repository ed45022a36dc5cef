// The rules of a change of members, one test each. They use the helpers of raft_test.go.

package main

import (
	"slices"
	"testing"
	"time"
)

// machineOne returns n1, a follower among five machines, all of them ready. The first three are members.
func machineOne(t *testing.T) *Node {
	before := firstMembers
	t.Cleanup(func() { firstMembers = before })
	firstMembers = []int{1, 2, 3}
	n := nodeWith(t)
	n.peers = nil
	for id := 2; id <= 5; id++ {
		n.peers = append(n.peers, &Peer{id: id, caughtUp: time.Now().Add(time.Hour)})
	}
	return n
}

// leadingOne is machineOne as a leader that has committed an entry of its term.
func leadingOne(t *testing.T) *Node {
	n := machineOne(t)
	elect(n, 1)
	n.propose(Command{Op: "noop"})
	acknowledge(n, 2)
	return n
}

// acknowledge lets some nodes have the leader's whole log.
func acknowledge(n *Node, ids ...int) {
	for _, id := range ids {
		n.peers[id-2].matchIndex = n.log.Last().Index
	}
	n.advanceCommitIndex()
}

func listOf(ids ...int) Command { return Command{Op: "members", Value: toJSON(ids)} }

// accepts reports whether the leader puts a list into its log.
func accepts(n *Node, ids ...int) (accepted bool) {
	locked(n, func() { accepted = n.checkChange(ids) == OK })
	return accepted
}

func TestASpareDiskDoesNotCount(t *testing.T) {
	n := leadingOne(t)
	n.propose(Command{Op: "get"})
	acknowledge(n, 4, 5)
	if n.commitIndex == n.log.Last().Index {
		t.Error("committed an entry that only one of three members has")
	}
}

func TestAListCountsBeforeItIsCommitted(t *testing.T) {
	n := leadingOne(t)
	n.propose(listOf(1, 2, 3, 4))
	acknowledge(n, 2)
	if n.commitIndex == n.log.Last().Index {
		t.Error("committed a list of four members with two disks")
	}
}

func TestAListThatIsCutFromTheLogNoLongerCounts(t *testing.T) {
	n := machineOne(t)
	n.AppendEntries(AppendEntriesArgs{Term: 1, Entries: []Entry{{Index: 1, Term: 1, Command: listOf(1, 2)}}})
	n.AppendEntries(AppendEntriesArgs{Term: 2, Entries: []Entry{{Index: 1, Term: 2}}})
	if got := n.members(); !slices.Equal(got, []int{1, 2, 3}) {
		t.Errorf("the members are %v, but the only change has been replaced by another entry", got)
	}
}

func TestASnapshotHoldsOnlyTheCommittedList(t *testing.T) {
	n := machineOne(t)
	entries := []Entry{{Index: 1, Term: 1, Command: listOf(1, 2, 3, 4)}}
	for len(entries) < snapshotEvery {
		entries = append(entries, Entry{Index: len(entries) + 1, Term: 1})
	}
	entries = append(entries, Entry{Index: snapshotEvery + 1, Term: 1, Command: listOf(1, 2, 4)})
	n.AppendEntries(AppendEntriesArgs{Term: 1, Entries: entries, LeaderCommit: snapshotEvery})
	n.log.Truncate(snapshotEvery + 1)
	n.restoreSnapshot()
	if got := n.members(); !slices.Equal(got, []int{1, 2, 3, 4}) {
		t.Errorf("the snapshot gives the members %v, but the list at its last entry was [1 2 3 4]", got)
	}
}

func TestASwapIsTwoChanges(t *testing.T) {
	if accepts(leadingOne(t), 1, 2, 4) {
		t.Error("swapped n3 for n4 in one change: n1 and n4 are a new quorum, and n2 and n3 an old one")
	}
}

func TestAChangeWaitsForTheOneBefore(t *testing.T) {
	n := leadingOne(t)
	n.propose(listOf(1, 2, 3, 4))
	if accepts(n, 1, 2, 3, 4, 5) {
		t.Error("began a second change before the first was committed")
	}
	acknowledge(n, 2, 4)
	if !accepts(n, 1, 2, 3, 4, 5) {
		t.Error("refused a change although the one before is committed")
	}
}

func TestAChangeNeedsNodesThatAreReady(t *testing.T) {
	n := leadingOne(t)
	n.peers[1].caughtUp, n.peers[2].caughtUp = time.Time{}, time.Time{}
	if accepts(n, 1, 2, 3, 4) || accepts(n, 1, 3) {
		t.Error("n3 and n4 are dead, but accepted a list that cannot work without one of them")
	}
	if !accepts(n, 1, 2) || !accepts(n, 1, 2, 3, 5) {
		t.Error("refused a list that has a quorum without n3 and n4")
	}
}

func TestALeaderThatRemovesItselfLeadsButDoesNotCount(t *testing.T) {
	n := leadingOne(t)
	n.propose(listOf(2, 3))
	acknowledge(n, 2)
	if n.commitIndex == n.log.Last().Index || n.isOutside() {
		t.Error("n1 must go on leading until both n2 and n3 have the entry that removes it")
	}
	acknowledge(n, 3)
	if !n.isOutside() {
		t.Error("its removal is committed, so n1 must step down")
	}
}

func TestANewLeaderCommitsBeforeItChangesTheMembers(t *testing.T) {
	n := leadingOne(t)
	elect(n, 2)
	if accepts(n, 1, 2, 3, 4) {
		t.Error("began a change before it had committed an entry of its own term")
	}
	for looks := 0; lastTerm(n) != 2; looks++ { // unlike seconds, looks do not pass while the machine is held up
		if looks == 1000 {
			t.Fatal("appended no entry of its own term, so without clients the change waits forever")
		}
		<-time.After(time.Millisecond)
	}
}

func lastTerm(n *Node) (term int) {
	locked(n, func() { term = n.log.Last().Term })
	return term
}

func TestANodeThatWasAddedStandsUntilItsRemovalIsCommitted(t *testing.T) {
	n := machineOne(t)
	firstMembers = []int{2}
	n.log.Append(Entry{Index: 1, Term: 1, Command: listOf(1, 2)}, Entry{Index: 2, Term: 1, Command: listOf(2)})
	if n.isOutside() {
		t.Error("after a restart, n1 does not stand. If n2 lacks entry 2, it needs n1's vote and cannot get it")
	}
}
