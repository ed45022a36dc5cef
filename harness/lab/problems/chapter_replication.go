package problems

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
)

// acknowledgedUpTo returns the last entry that a leader may have acknowledged if it waited for some followers, or
// "unknown" if nothing bounds it. lengths are the logs of the followers that answer, and silent counts the others.
func acknowledgedUpTo(lengths []int, silent, waitedFor int) string {
	needed := waitedFor - silent // the silent ones may have everything
	if needed <= 0 {
		return "unknown"
	}
	return strconv.Itoa(slices.Sorted(slices.Values(lengths))[len(lengths)-needed])
}

func boundAcknowledged(rng *rand.Rand) (task, bool) {
	clusters := table{"\twaits for\tn2\tn3\tn4\tn5\t"}
	var answers []string
	for _, name := range letters(5) {
		waitedFor, silent, base := between(rng, 1, 4), between(rng, 0, 2), between(rng, 10, 80)
		lengths := each(rng.Perm(12)[:4-silent], func(ahead int) int { return base + ahead })
		row := append(numerals(lengths), slices.Repeat([]string{"?"}, silent)...)
		clusters.add("%s\t%d of 4\t%s\t", name, waitedFor, strings.Join(shuffled(rng, row...), "\t"))
		answers = append(answers, acknowledgedUpTo(lengths, silent, waitedFor))
	}
	return task{
		text: []string{
			"In each of five clusters, n1 has always been the leader, and has just burnt. It acknowledged a write once enough of its four followers had it. " +
				"The table says how many it waited for, and where each follower's log ends. A ? is a follower that you can't reach.",
			clusters.String(),
			"To promote a node safely, you must know which writes clients may rely on. For A to E, write the last entry that may have been acknowledged, " +
				"or unknown if the table sets no limit.",
		},
		key: key{perLetter(answers, "unknown").with(anyNumbers).alias("unknown", "no limit").about("cluster", "entry")},
	}, slices.Contains(answers, "unknown") && len(asSet(answers)) >= 4
}

// restart stands for a restart in a list of the terms of messages.
const restart = 0

// wronglyAccepted returns the messages that a node accepts only because a restart makes it forget its term.
func wronglyAccepted(terms []int) (wrong []string) {
	onDisk, inMemory := 0, 0
	for i, term := range terms {
		if term == restart {
			inMemory = 0
		} else if term >= inMemory && term < onDisk {
			wrong = append(wrong, letter(i))
		}
		onDisk, inMemory = max(onDisk, term), max(inMemory, term)
	}
	return wrong
}

func forgetTerm(rng *rand.Rand) (task, bool) {
	leaders := shuffled(rng, "n1", "n3", "n4", "n5")
	base := between(rng, 1, 9)
	restarts := []int{between(rng, 3, 5), between(rng, 8, 10)}
	var terms []int
	var lines []string
	for i := range 14 {
		if slices.Contains(restarts, i) {
			terms = append(terms, restart)
			lines = append(lines, "n2 restarts")
			continue
		}
		leader := rng.IntN(min(len(leaders), 2+i/3))
		terms = append(terms, base+leader)
		lines = append(lines, fmt.Sprintf("a write from %s, the leader of term %d", leaders[leader], base+leader))
	}
	wrong := wronglyAccepted(terms)
	return task{
		text: []string{
			"Several leaders have been promoted in turn, and their messages arrive late and out of order. The follower n2 fences them by their terms. " +
				"But it has a bug: it keeps its term only in memory, and is back at term 0 after a restart.",
			steps(lines),
			"Which writes does n2 let through that it would have fenced with its term on disk? Write their letters.",
		},
		key: key{subset(wrong, letters(len(lines))).about("write", "writes")},
	}, len(wrong) >= 2 && len(wrong) <= 4
}

// clientView is what one client has seen of the log.
type clientView struct{ wrote, read int }

// judgeRead returns which session guarantees a read of an entry breaks.
func (v clientView) judgeRead(entry int) string {
	switch missesWrite, goesBack := entry < v.wrote, entry < v.read; {
	case missesWrite && goesBack:
		return "both"
	case missesWrite:
		return "ryw"
	case goesBack:
		return "monotonic"
	}
	return "fine"
}

func judgeFollowerReads(rng *rand.Rand) (task, bool) {
	last := between(rng, 10, 60)
	applied := []int{last, last, last}
	views := map[string]clientView{}
	var lines, reads, verdicts []string
	for i := range 12 {
		client := oneOf(rng, "Alice", "Bob")
		view := views[client]
		if oneIn(rng, 3) {
			last++
			view.wrote = last
			lines = append(lines, fmt.Sprintf("%s writes, and is told: entry %d", client, last))
		} else {
			follower := rng.IntN(len(applied))
			entry := between(rng, applied[follower], last)
			applied[follower] = entry
			reads, verdicts = append(reads, letter(i)), append(verdicts, view.judgeRead(entry))
			view.read = max(view.read, entry)
			lines = append(lines, fmt.Sprintf("%s reads at %s, and gets the value of entry %d", client, node(follower+1), entry))
		}
		views[client] = view
	}
	return task{
		text: []string{
			"Alice and Bob write one key at the leader, and read it at any follower. Each operation ends before the next begins. " +
				"For monotonic reads, compare a read only with the same client's earlier reads.",
			steps(lines),
			"Which guarantees does each of the seven reads break? In order, write fine, ryw (only read-your-writes), monotonic (only monotonic reads) or both.",
		},
		key: key{sequence(verdicts, "fine", "ryw", "monotonic", "both").labelled(reads).about("read").
			alias("ryw", "read - your - writes", "read your writes", "ryw ( only read - your - writes )").
			alias("monotonic", "monotonic reads", "monotonic ( only monotonic reads )").
			alias("fine", "ok", "none", "neither")},
	}, len(verdicts) == 7 && len(asSet(verdicts)) >= 3
}
