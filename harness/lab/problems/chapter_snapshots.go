package problems

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
)

// fileStep is one call with which a node compacts its log. Snapshot n covers the log files 1 to n.
type fileStep struct {
	kind string // "write", "sync", "rename", "sync directory" or "delete"
	n    int
}

func (s fileStep) String() string {
	switch s.kind {
	case "write":
		return fmt.Sprintf("writes a snapshot of %s to a new file, tmp%d", []string{"log1", "log1 and log2"}[s.n-1], s.n)
	case "sync":
		return fmt.Sprintf("syncs the file that it wrote as tmp%d", s.n)
	case "rename":
		return fmt.Sprintf("renames tmp%d to snapshot, which replaces that file", s.n)
	case "delete":
		return fmt.Sprintf("deletes log%d", s.n)
	}
	return "syncs the directory"
}

// unrecoverableAfter returns the steps after which a power failure can leave too little to recover from.
func unrecoverableAfter(trace []fileStep) (unsafe []string) {
	named := []int{0} // the snapshots that the name may stand for after a power failure
	synced := []int{0}
	deleted := 0 // the last log file that may be gone
	for i, s := range trace {
		switch s.kind {
		case "sync":
			synced = append(synced, s.n)
		case "rename":
			named = append(named, s.n)
		case "sync directory":
			named = named[len(named)-1:]
		case "delete":
			deleted = s.n
		}
		if slices.ContainsFunc(named, func(n int) bool { return n < deleted || !slices.Contains(synced, n) }) {
			unsafe = append(unsafe, letter(i))
		}
	}
	return unsafe
}

func crashCompaction(rng *rand.Rand) (task, bool) {
	var trace []fileStep
	for n := 1; n <= 2; n++ {
		trace = append(trace, fileStep{"write", n})
		for _, kind := range shuffled(rng, "sync", "rename", "sync directory", "delete") {
			trace = append(trace, fileStep{kind, n})
		}
	}
	unsafe := unrecoverableAfter(trace)
	return task{
		text: []string{
			"A node has the files snapshot, log1, log2 and log3, all safe on disk. At startup it loads snapshot and replays the logs that it doesn't cover. " +
				"It ignores all other files. The node compacts its log twice, in a careless order:",
			steps(trace),
			"A file's content is safe once the file is synced. Until the directory is synced, each rename and each delete may or may not survive a power failure, " +
				"whatever happens to the others. Right after which steps could a power failure lose data? Write their letters.",
		},
		key: key{unsafeSteps(unsafe, len(trace))},
	}, len(unsafe) >= 1 && len(unsafe) <= 6
}

// copiesPerWrite returns how many nodes of a frozen, complete binary tree each write to a leaf copies.
func copiesPerWrite(leaves int, writes []int) (copies []int) {
	copied := map[int]bool{} // the root is node 1, and the parent of node n is n/2
	for _, leaf := range writes {
		before := len(copied)
		for n := leaves + leaf; n > 0; n /= 2 {
			copied[n] = true
		}
		copies = append(copies, len(copied)-before)
	}
	return copies
}

func countCopies(rng *rand.Rand) (task, bool) {
	keys := lower(letters(16))
	writes := several(7, func() int { return rng.IntN(len(keys)) })
	copies := numerals(copiesPerWrite(len(keys), writes))
	return task{
		text: []string{
			"A map keeps sixteen keys in the leaves of a binary tree. Each key is a node, and so is each pair of brackets:",
			table{"((((a b)(c d))((e f)(g h)))(((i j)(k l))((m n)(o p))))"}.String(),
			"The tree is frozen for a snapshot. From then on a write copies each frozen node that it has to change, the leaf and the root included. " +
				"A copy isn't frozen, so later writes change it in place. Clients write the keys " + strings.Join(pick(keys, writes), ", ") + ", in that order.",
			"How many nodes does each of the seven writes copy?",
		},
		key: key{sequence(copies).with(digits).labelled(pick(keys, writes)).about("key", "write", "node", "nodes", "copies")},
	}, len(asSet(copies)) >= 5
}

// follower is what a leader knows about one.
type follower struct{ matchIndex, secondsSilent int }

// firstKept returns the first entry that stays in the log after a snapshot.
func firstKept(previous, snapshot, keep int, followers []follower) int {
	first := snapshot - keep + 1
	for _, f := range followers {
		if f.secondsSilent <= 10 {
			first = min(first, max(f.matchIndex, previous)+1)
		}
	}
	return first
}

func cutLog(rng *rand.Rand) (task, bool) {
	previous := 10 * between(rng, 10, 60)
	snapshot, keep := previous+10*between(rng, 8, 12), 10*between(rng, 1, 3)
	rows := table{"\tmatchIndex\tlast heard from"}
	var followers []follower
	for i := range 6 {
		f := follower{between(rng, previous-20, snapshot), oneOf(rng, between(rng, 1, 8), between(rng, 15, 90))}
		followers = append(followers, f)
		rows.add("%s\t%d\t%d s ago", node(i+1), f.matchIndex, f.secondsSilent)
	}
	first := firstKept(previous, snapshot, keep, followers)
	var behind []string
	for i, f := range followers {
		if f.matchIndex+1 < first {
			behind = append(behind, node(i+1))
		}
	}
	return task{
		text: []string{
			fmt.Sprintf("A leader that replicates asynchronously has just saved a snapshot of the entries up to %d. Its previous snapshot ended at %d. Of the entries that the new snapshot covers, "+
				"it always keeps the last %d. It also keeps every entry after %[2]d that a live follower lacks. A follower is live if it was heard from in the last ten seconds.",
				snapshot, previous, keep),
			rows.String(),
			"Write the first entry that stays in the log, and the followers that will need a snapshot transfer, if they all come back.",
		},
		key: key{
			sequence([]string{strconv.Itoa(first)}).with(anyNumbers).named("first entry", "first", "entry", "index").about("stays", "kept"),
			someNodes(behind, nodes(7)[1:]).named("snapshot", "snapshots", "snapshot transfer", "transfer", "followers", "need a snapshot", "needs a snapshot"),
		},
	}, len(behind) >= 1 && first <= snapshot-keep
}
