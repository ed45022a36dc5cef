package problems

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
)

// transaction names the keys that one reads and writes.
type transaction struct{ reads, writes []string }

func drawTransactions(rng *rand.Rand, n int) []transaction {
	keys := []string{"v", "w", "x", "y", "z"}
	return several(n, func() transaction {
		return transaction{asSet(shuffled(rng, keys...)[:2]), asSet(shuffled(rng, keys...)[:oneOf(rng, 1, 1, 2)])}
	})
}

func (t transaction) String() string {
	return "reads " + strings.Join(t.reads, ", ") + "\twrites " + strings.Join(t.writes, ", ")
}

func overlap(a, b []string) bool {
	return slices.ContainsFunc(a, func(key string) bool { return slices.Contains(b, key) })
}

// committed reports for each transaction whether it commits. In the schedule, a transaction's index stands once for
// its beginning and once for its commit. conditions returns the keys that must not have changed in between.
func committed(txns []transaction, schedule []int, conditions func(transaction) []string) []bool {
	commits := make([]bool, len(txns))
	changedSince := map[int][]string{} // for each transaction that has begun
	for _, i := range schedule {
		changed, hasBegun := changedSince[i]
		if !hasBegun {
			changedSince[i] = nil
			continue
		}
		commits[i] = !overlap(conditions(txns[i]), changed)
		if commits[i] {
			for other := range changedSince {
				changedSince[other] = append(changedSince[other], txns[i].writes...)
			}
		}
	}
	return commits
}

func commitAtTwoLevels(rng *rand.Rand) (task, bool) {
	txns := drawTransactions(rng, 5)
	lifetimes := each(indexes(len(txns)), func(i int) []int { return []int{i, i} })
	schedule := interleave(rng, lifetimes)
	var events []string
	for at, i := range schedule {
		if slices.Index(schedule, i) == at {
			events = append(events, letter(i)+" begins")
		} else {
			events = append(events, letter(i)+" asks to commit")
		}
	}
	snapshot := committed(txns, schedule, func(t transaction) []string { return t.writes })
	serializable := committed(txns, schedule, func(t transaction) []string { return t.reads })
	names := map[[2]bool]string{{true, true}: "both", {true, false}: "snapshot", {false, true}: "serializable", {}: "neither"}
	answers := each(indexes(len(txns)), func(i int) string { return names[[2]bool{snapshot[i], serializable[i]}] })
	return task{
		text: []string{
			"All these keys exist. Each transaction reads the store as it was when the transaction began. One that is refused writes nothing, and isn't retried.",
			steps(txns),
			"In this order: " + strings.Join(events, ", ") + ".",
			"Play that twice: first all with snapshot isolation, then all serializable, with the conditions that the chapter's shell sends. " +
				"In which run does each transaction commit? For A to E, write both, snapshot (only), serializable (only) or neither.",
		},
		key: key{perLetter(answers, "both", "snapshot", "serializable", "neither").
			alias("snapshot", "snapshot isolation", "si").alias("serializable", "serialisable").alias("neither", "none")},
	}, len(asSet(answers)) >= 3
}

// valuesRead returns what each transaction reads if they run one at a time. Transaction i writes values[i].
func valuesRead(txns []transaction, values, order []int) []string {
	state := map[string]int{}
	seen := make([]string, len(txns))
	for _, i := range order {
		reads := each(txns[i].reads, func(key string) string { return fmt.Sprintf("%s=%d", key, state[key]) })
		seen[i] = strings.Join(reads, ", ")
		for _, key := range txns[i].writes {
			state[key] = values[i]
		}
	}
	return seen
}

func findSerialOrder(rng *rand.Rand) (task, bool) {
	values := each(rng.Perm(9)[:6], func(n int) int { return n + 1 })
	txns := drawTransactions(rng, len(values))
	solution := rng.Perm(len(txns))
	seen := valuesRead(txns, values, solution)
	works := func(order []int) bool {
		return slices.Equal(pick(valuesRead(txns, values, order), order), pick(seen, order))
	}
	flaw := func(order []int) string {
		reads := valuesRead(txns, values, order)
		first := order[slices.IndexFunc(order, func(i int) bool { return reads[i] != seen[i] })]
		return fmt.Sprintf("in your order %s reads %s, but on the sheet it read %s", letter(first), reads[first], seen[first])
	}
	var rows table
	for i, t := range txns {
		writes := each(t.writes, func(key string) string { return fmt.Sprintf("%s=%d", key, values[i]) })
		rows.add("%s\tread %s\tthen wrote %s", letter(i), seen[i], strings.Join(writes, ", "))
	}
	return task{
		text: []string{
			"Every key held 0 at first. Six transactions have committed:",
			rows.String(),
			"They are serializable. Write the six letters in an order that shows it.",
		},
		key: key{ordering(letters(len(txns)), solution, works, flaw)},
	}, len(ordersThat(len(txns), works)) <= 3
}

// dependOnEachOther reports whether each of two transactions reads a key that the other writes.
func dependOnEachOther(a, b transaction) bool {
	return overlap(a.reads, b.writes) && overlap(b.reads, a.writes)
}

func findWriteSkew(rng *rand.Rand) (task, bool) {
	txns := drawTransactions(rng, 5)
	var pairs, skewed []string
	hasLookalike := false
	for j, b := range txns {
		for i, a := range txns[:j] {
			pairs = append(pairs, letter(i)+letter(j))
			switch {
			case !dependOnEachOther(a, b):
			case overlap(a.writes, b.writes): // the first committer wins
				hasLookalike = true
			default:
				skewed = append(skewed, letter(i)+letter(j))
			}
		}
	}
	return task{
		text: []string{
			"An application has five kinds of transaction. Each reads first, and what it writes depends on all that it read.",
			steps(txns),
			"Two different ones begin at the same moment, with snapshot isolation. Which pairs both commit, with an outcome that no serial order explains? " +
				"Write each pair as two letters in alphabetical order, such as AB.",
		},
		key: key{somePairs(skewed, asSet(pairs))},
	}, hasLookalike && len(skewed) >= 1 && len(skewed) <= 3
}

// somePairs returns a set of pairs of letters. Two letters make a pair if something joins them, or if they are the whole answer.
func somePairs(solution, pairs []string) part {
	p := subset(solution, pairs).named("pair", "pairs")
	p.noRanges = true
	forms := []string{
		"%c%c", "%c - %c", "%c – %c", "%c & %c", "%c + %c", "%c / %c", "%c and %c", "( %c , %c )", "( %c %c )", "{ %c , %c }",
		begin + " %c %c " + end, begin + " %c , %c " + end,
	}
	for _, pair := range lower(pairs) {
		for _, form := range forms {
			p = p.alias(pair, fmt.Sprintf(form, pair[0], pair[1]), fmt.Sprintf(form, pair[1], pair[0]))
		}
	}
	return p
}
