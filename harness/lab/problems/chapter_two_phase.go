package problems

import (
	"math/rand/v2"
	"slices"
	"strings"
)

// What a participant can say when another asks it.
const (
	votedYes     = "in doubt"
	votedNo      = "voted no"
	notVoted     = "has not voted"
	hasCommitted = "committed"
	hasAborted   = "aborted"
	unreachable  = "no answer"
)

// terminate returns what a participant in doubt can do, given what the others say.
func terminate(others []string) string {
	switch {
	case slices.Contains(others, hasCommitted):
		return "commit"
	case overlap(others, []string{votedNo, notVoted, hasAborted}):
		return "abort"
	}
	return "wait"
}

func decideInDoubt(rng *rand.Rand) (task, bool) {
	rows := table{"\tgroup b\tgroup c\tgroup d"}
	var answers []string
	hasNonVoter := false
	for _, name := range letters(6) {
		news := oneOf(rng, votedYes, unreachable, votedNo, notVoted, hasCommitted, hasAborted)
		others := shuffled(rng, news, oneOf(rng, votedYes, unreachable), oneOf(rng, votedYes, votedYes, unreachable))
		hasNonVoter = hasNonVoter || news == notVoted
		rows.add("%s\t%s", name, strings.Join(others, "\t"))
		answers = append(answers, terminate(others))
	}
	return task{
		text: []string{
			"Six transactions each span the groups a to d, with the textbook's two-phase commit. Group a has voted yes in all of them, " +
				"and their coordinator is down. Group a asks the others, who help if they can, and learns this:",
			rows.String(),
			"What can a safely bring about now? For A to F, write commit, abort, or wait if neither is safe.",
		},
		key: key{perLetter(answers, "commit", "abort", "wait").alias("commit", "commits").alias("abort", "aborts").alias("wait", "waits")},
	}, hasNonVoter && len(asSet(answers)) == 3
}

// What a coordinator does after all have voted yes, apart from telling the groups.
const (
	writeRecord = "writes the record \"commit\" to its log"
	syncRecord  = "syncs its log"
	eraseRecord = "erases the record, and syncs"
	tellClient  = "tells the client that the transaction has committed"
)

// splitAfter returns the steps after which a coordinator that loses power may abort what somebody knows as committed.
// Any step that has no name above tells one of the groups.
func splitAfter(trace []string, groups int) (unsafe []string) {
	durable, announced := false, false
	for i, step := range trace {
		switch step {
		case writeRecord: // it counts only once it is synced
		case syncRecord:
			durable = true
		case eraseRecord:
			durable = false
		case tellClient:
			announced = true
		default:
			announced = true
			groups--
		}
		if announced && groups > 0 && !durable {
			unsafe = append(unsafe, letter(i))
		}
	}
	return unsafe
}

func crashCoordinator(rng *rand.Rand) (task, bool) {
	groups := []string{"a", "b", "c", "d", "e"}
	tellGroup := func(group string) string { return "tells group " + group + " to commit, which it does" }
	messages := append([]string{tellClient}, each(groups, tellGroup)...)
	trace := interleave(rng, [][]string{{writeRecord, syncRecord, eraseRecord}, shuffled(rng, messages...)})
	unsafe := splitAfter(trace, len(groups))
	return task{
		text: []string{
			"Five groups have all voted yes. A careless coordinator then does this:",
			steps(trace),
			"After a power failure, the coordinator tells every group that is still in doubt to commit if it finds the record, and to abort if it doesn't. " +
				"Right after which steps could a power failure make a group abort, although another group or the client was told \"commit\"? Write their letters.",
		},
		key: key{unsafeSteps(unsafe, len(trace))},
	}, len(unsafe) >= 2 && len(unsafe) <= 6
}

// whoWrites returns which groups carry out a transaction, given its entries in the primary's log: "both", "neither" or "half".
func whoWrites(entries []string) string {
	record := ""
	primary, participant := false, false
	for _, entry := range entries {
		if entry == "forget" {
			record = ""
		} else if record == "" {
			record = entry
		}
		primary = primary || record == "commit"
		if entry == "abort" {
			participant = record == "commit"
		}
	}
	switch {
	case primary != participant:
		return "half"
	case primary:
		return "both"
	}
	return "neither"
}

func readPrimaryLog(rng *rand.Rand) (task, bool) {
	var perTransaction [][]string
	var answers []string
	for _, name := range letters(5) {
		entries := shuffled(rng, "commit", "abort")
		if !oneIn(rng, 3) {
			entries = slices.Insert(entries, between(rng, 1, 2), "forget")
		}
		answers = append(answers, whoWrites(entries))
		perTransaction = append(perTransaction, each(entries, func(entry string) string { return entry + " " + name }))
	}
	return task{
		text: []string{
			"Group b has prepared five transactions, A to E, whose primary is group a. All their conditions hold. No coordinator gets through to b again, " +
				"so b sends a an abort for each, and does what the answer says. There are no sessions, and a careless clean-up job sends forget, which drops a transaction's record. " +
				"Here is a's log, including what a refused. Each abort is b's, and each commit is a coordinator's:",
			table(interleave(rng, perTransaction)).String(),
			"Which groups write their part? For the transactions A to E, write both, neither, or half if only one does.",
		},
		key: key{perLetter(answers, "both", "neither", "half").alias("neither", "none").alias("half", "only one")},
	}, len(asSet(answers)) == 3
}
