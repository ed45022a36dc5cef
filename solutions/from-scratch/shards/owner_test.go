// The rules of piece 11: whose directory it is, and whose messages count.

package main

import (
	"bytes"
	"strings"
	"testing"
)

// usedBy returns a node whose log has one command. An owner of "" leaves the log unclaimed.
func usedBy(t *testing.T, owner string, cmd Command) *Node {
	t.Chdir(t.TempDir())
	n := NewNode()
	must(n.claim(owner))
	n.log.Append(Entry{Index: 1, Term: 1, Command: cmd})
	return n
}

func startInGroup(t *testing.T, name string) {
	before := group
	t.Cleanup(func() { group = before })
	group = name
}

var putTom = Command{Op: "put", Key: "tom", Value: []byte("100")}

func TestADirectoryRefusesAnotherOwner(t *testing.T) {
	owners := []string{"group a", "group b", shardMap, unsharded}
	for _, first := range owners {
		for _, second := range owners {
			usedBy(t, first, putTom)
			before := readFile("wal")
			err := NewNode().claim(second)
			allowed := first == second || first == unsharded && second != "group b"
			if allowed != (err == nil) {
				t.Errorf("the directory of %s was started as %s, and claim returned %v", first, second, err)
			}
			if err != nil && (!strings.Contains(err.Error(), first) || !bytes.Equal(before, readFile("wal"))) {
				t.Errorf("a refusal must name %s and change nothing: %v", first, err)
			}
		}
	}
}

func TestTheOwnerSurvivesASnapshot(t *testing.T) {
	n := usedBy(t, "group b", putTom)
	for index := 2; index <= snapshotEvery; index++ {
		n.log.Append(Entry{Index: index, Term: 1, Command: putTom})
	}
	n.commit(snapshotEvery)
	if n.log.First().Index == 0 || NewNode().claim("group a") == nil {
		t.Error("after a snapshot, b's directory must still refuse group a")
	}
}

func TestAnEmptyLogTakesAnyOwner(t *testing.T) {
	t.Chdir(t.TempDir())
	must(NewNode().claim(unsharded))
	if err := NewNode().claim("group b"); err != nil {
		t.Errorf("a new machine that was once started without GROUP cannot be corrected: %v", err)
	}
}

func TestApplyDoesNotDependOnTheEnvironment(t *testing.T) {
	usedBy(t, "group b", putTom)
	for _, name := range []string{"", "a", "b"} {
		startInGroup(t, name)
		if got := NewNode().store.Apply(putTom); got.Status != WrongGroup {
			t.Errorf("with GROUP=%s, an entry of b's log gets %d, but b has never had tom", name, got.Status)
		}
	}
}

func TestTheShardMapIsToldByItsRoutes(t *testing.T) {
	startInGroup(t, "")
	for routes, want := range map[string]string{"": unsharded, "a=127.0.0.1:7071": shardMap} {
		t.Setenv("ROUTES", routes)
		if got := startedAs(); got != want {
			t.Errorf("with ROUTES=%s, a node starts as %s", routes, got)
		}
	}
}

func TestAnUnclaimedLogWithAStepNeedsAGroup(t *testing.T) {
	for _, first := range []Entry{
		{Index: 1, Command: Command{Op: "step"}},
		{Index: 1, Snapshot: []byte(`{"Steps":{"t":{"Do":"install","Shard":"t","Move":1}}}`)},
	} {
		usedBy(t, "", putTom).log.Replace([]Entry{first})
		if NewNode().claim(unsharded) == nil || NewNode().claim(shardMap) == nil {
			t.Error("a log that has had a step was opened without GROUP")
		}
		if err := NewNode().claim("group b"); err != nil {
			t.Error(err)
		}
	}
}

func TestAnUnclaimedLogIsCopiedFirst(t *testing.T) {
	usedBy(t, "", putTom)
	before := readFile("wal")
	if err := NewNode().claim(shardMap); err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(before, readFile("wal.old")) {
		t.Error("the first claim may be a slip, and there is no copy to go back to")
	}
}

func TestAMessageFromAnotherGroupChangesNothing(t *testing.T) {
	for _, pair := range [][2]string{{"", "b"}, {"b", ""}, {"a", "b"}} {
		ours, theirs := pair[0], pair[1]
		startInGroup(t, ours)
		t.Chdir(t.TempDir())
		n := NewNode()
		entry := Entry{Index: 1, Term: 5}
		replies := []Reply{
			n.AppendEntries(AppendEntriesArgs{Term: 5, Entries: []Entry{entry}, Group: theirs}),
			n.InstallSnapshot(InstallSnapshotArgs{Term: 5, LastIncluded: entry, Group: theirs}),
			n.RequestVote(RequestVoteArgs{Term: 5, CandidateID: 2, LastLogIndex: 1, LastLogTerm: 5, Group: theirs}),
		}
		for _, reply := range replies {
			if reply != (Reply{}) || n.currentTerm != 0 {
				t.Errorf("a node with GROUP=%s answered %+v to one with GROUP=%s, and is in term %d", ours, reply, theirs, n.currentTerm)
			}
		}
	}
}
