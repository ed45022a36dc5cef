package problems

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
)

// busiestGroup returns the greatest load of three groups, of which the second and third begin at the indexes i and j.
func busiestGroup(loads []int, i, j int) int {
	return max(sum(loads[:i]), sum(loads[i:j]), sum(loads[j:]))
}

func sum(numbers []int) (total int) {
	for _, n := range numbers {
		total += n
	}
	return total
}

func chooseSplitPoints(rng *rand.Rand) (task, bool) {
	keys := lower(letters(12))
	loads := several(len(keys), func() int { return oneOf(rng, between(rng, 1, 9), between(rng, 1, 9), between(rng, 10, 40)) })
	best := []int{1, 2}
	for j := range keys {
		for i := 1; i < j; i++ {
			if busiestGroup(loads, i, j) < busiestGroup(loads, best[0], best[1]) {
				best = []int{i, j}
			}
		}
	}
	least := busiestGroup(loads, best[0], best[1])
	splits := sequence(pick(keys, best), keys...).labelled([]string{"second", "third"}, []string{"2nd", "3rd"}, []string{"2", "3"}).about("range", "key")
	splits.anyOrder = true
	splits.accepts = func(got []string) bool {
		i, j := slices.Index(keys, got[0]), slices.Index(keys, got[1])
		return i <= j && busiestGroup(loads, i, j) == least
	}
	splits.flaw = func(got []string) string {
		i, j := slices.Index(keys, got[0]), slices.Index(keys, got[1])
		if i > j {
			return "your third range begins before your second"
		}
		return fmt.Sprintf("your busiest group gets %d requests a second, and other ranges do better", busiestGroup(loads, i, j))
	}
	return task{
		text: []string{
			"Twelve keys get these numbers of requests a second:",
			table{strings.Join(keys, "\t") + "\t", cells(loads)}.String(),
			"Divide them into three ranges, so that the busiest group gets as few requests as possible. Write the first key of the second range, and of the third.",
		},
		key: key{splits},
	}, busiestGroup(loads, 4, 8) > least // equal numbers of keys won't do
}

// ringSize is the number of positions on a ring.
const ringSize = 100

// ownerOnRing returns the group whose mark comes first, clockwise from a position.
func ownerOnRing(marks map[int]string, position int) string {
	for marks[position] == "" {
		position = (position + 1) % ringSize
	}
	return marks[position]
}

func growRing(rng *rand.Rand) (task, bool) {
	positions := rng.Perm(ringSize)
	marks := map[int]string{}
	var before map[int]string
	var groups table
	for i, group := range []string{"a", "b", "c"} {
		before = maps.Clone(marks)
		own := slices.Sorted(slices.Values(positions[3*i : 3*i+3]))
		for _, position := range own {
			marks[position] = group
		}
		groups.add("group %s\t%s", group, cells(own))
	}
	hashes := positions[9:17]
	var answers []string
	wraps := false
	for _, hash := range hashes {
		wraps = wraps || hash > slices.Max(positions[:9])
		if ownerOnRing(marks, hash) == "c" {
			answers = append(answers, ownerOnRing(before, hash))
		} else {
			answers = append(answers, "stays")
		}
	}
	return task{
		text: []string{
			"A ring has the positions 0 to 99, which grow clockwise. Groups a and b hold eight keys. Then group c joins. Each group has three marks:",
			groups.String(),
			table{"hashes of the keys\t" + cells(hashes)}.String(),
			"For each key, in order, write the group that it leaves (a or b), or write stays.",
		},
		key: key{sequence(answers, "a", "b", "stays").labelled(numerals(hashes)).alias("stays", "stay").about("key", "group", "leaves", "from")},
	}, wraps && len(asSet(answers)) == 3
}

// lamportGroup is a group's version counter, and the writes that happened before its present state.
type lamportGroup struct {
	counter int
	raised  bool // a move has raised the counter
	past    []string
}

func (g *lamportGroup) write(name string) {
	g.counter++
	g.past = append(g.past, name)
}

func (g *lamportGroup) receiveFrom(source *lamportGroup) {
	g.raised = g.raised || source.counter > g.counter
	g.counter = max(g.counter, source.counter)
	g.past = asSet(slices.Concat(g.past, source.past))
}

func followCounter(rng *rand.Rand) (task, bool) {
	names := []string{"a", "b", "c"}
	groups := []*lamportGroup{{counter: between(rng, 10, 40)}, {counter: between(rng, 10, 40)}, {counter: between(rng, 10, 40)}}
	intro := fmt.Sprintf("The version counters of groups a, b and c are at %d, %d and %d. A write takes its group's next version. A move takes none, "+
		"but raises the destination's counter to the source's, if that is greater. Nothing else passes between groups. The clients don't talk to each other, and each writes once.",
		groups[0].counter, groups[1].counter, groups[2].counter)
	var events table
	var writes, writers []string
	for range 11 {
		pair := rng.Perm(len(groups))
		if oneIn(rng, 3) {
			groups[pair[1]].receiveFrom(groups[pair[0]])
			events.add("a shard moves from %s to %s", names[pair[0]], names[pair[1]])
			continue
		}
		name := "w" + strconv.Itoa(len(writes)+1)
		groups[pair[0]].write(name)
		writes, writers = append(writes, name), append(writers, names[pair[0]])
		events.add("group %s writes %s", names[pair[0]], name)
	}
	last := rng.IntN(len(groups))
	events.add("group %s writes z", names[last])
	past := groups[last].past
	sources := each(past, func(name string) string { return writers[slices.Index(writes, name)] })
	return task{
		text: []string{intro, events.String(), "Write the version of z, and the names of all the writes that happen before z, in Lamport's sense."},
		key: key{
			sequence([]string{strconv.Itoa(groups[last].counter + 1)}).with(anyNumbers).named("version", "version of z", "z"),
			subset(past, writes).named("writes", "before z", "before", "happen before z", "happen before"),
		},
	}, groups[last].raised && len(asSet(sources)) == len(groups) && len(past) <= len(writes)-2
}
