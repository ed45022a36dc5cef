package mistakes

import (
	"os"
	"path/filepath"
	"slices"

	"zeyrho/harness/internal/judge/challenge"
	"zeyrho/harness/internal/judge/part"
)

// Everything names the store that has all parts and meets all challenges.
const Everything = "everything"

// filesOfShards are those that shards adds or changes. Members changes only store.go and main.go among them.
var filesOfShards = []string{"main.go", "mover.go", "parcel.go", "session.go", "shard.go", "shard_test.go", "step.go", "store.go"}

// membersInShards repeats what members does to those two files.
var membersInShards = edits(
	"main.go", `handle("Move", n.Move)`, "OLD\nhandle(\"SetMembers\", n.SetMembers)",
	"store.go", "type Store struct {", "OLD\nMembers []int",
	"store.go", "\tcase \"txn\":", "case \"members\":\ns.Members = listIn(cmd)\nreturn Result{Status: OK}\nOLD",
)

// membersInChallenges holds all that must change because the parts and the challenges are in one store.
var membersInChallenges = edits(
	// Only members count: for a pre-vote, for a leader that checks its quorum, and for a read.
	"pre-vote.go", "count := func() {", "count := func(voter int) {\nif !n.isMember(voter) {\nreturn\n}",
	"pre-vote.go", "\t\t\t\tcount()", "count(p.id)",
	"pre-vote.go", "\tcount()", "count(myID)",
	"pre-vote.go", "inTouch := 1", "inTouch := 0\nif n.isMember(myID) {\ninTouch++\n}",
	"pre-vote.go", "time.Since(p.answered) < 2*electionTimeout", "OLD && n.isMember(p.id)",
	"reads.go", "nodes := 1", "nodes := 0\nif n.isMember(myID) {\nnodes++\n}",
	"reads.go", "p.confirmed >= read", "OLD && n.isMember(p.id)",

	// Group commit bypasses propose and its checks. A list still goes through propose, so it joins no group.
	"group-commit.go", "n.role != leader", "OLD || n.isOutside()",
	"group-commit.go", "func enqueue(cmd Command) <-chan Result {",
	"func (n *Node) enqueue(cmd Command) <-chan Result {\nif cmd.Op == \"members\" {\nreturn n.propose(cmd)\n}",
	"node.go", "enqueue(cmd)", "n.OLD",
)

// WriteEverything makes dir a reader's folder that holds Everything. root is the root of the repository.
func WriteEverything(root, dir string) error {
	if err := writeSolution(root, dir, part.Members); err != nil {
		return err
	}
	for _, name := range filesOfShards {
		text, err := os.ReadFile(filepath.Join(root, "solutions", "from-scratch", part.Shards, name))
		if err != nil {
			return err
		}
		if err := os.WriteFile(filepath.Join(dir, name), text, 0o644); err != nil {
			return err
		}
	}
	for _, name := range challenge.Names() {
		if err := addAnswer(dir, name); err != nil {
			return err
		}
	}
	return apply(dir, slices.Concat(membersInShards, membersInChallenges))
}
