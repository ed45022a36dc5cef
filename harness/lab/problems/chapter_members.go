package problems

import (
	"math/rand/v2"
	"slices"
	"strings"
)

// nodeSet holds the indexes of some nodes, in order: a list of members, or the nodes that said yes.
type nodeSet []int

// drawNodes returns size of the first n nodes.
func drawNodes(rng *rand.Rand, size, n int) nodeSet {
	return slices.Sorted(slices.Values(rng.Perm(n)[:size]))
}

func (s nodeSet) String() string { return strings.Join(each(s, node), " ") }

func (s nodeSet) has(i int) bool { return slices.Contains(s, i) }

func (s nodeSet) without(other nodeSet) nodeSet { return slices.DeleteFunc(slices.Clone(s), other.has) }

func (s nodeSet) union(other nodeSet) nodeSet {
	return slices.Sorted(slices.Values(slices.Concat(s, other.without(s))))
}

// toggled returns s with node i added, or removed if s has it.
func (s nodeSet) toggled(i int) nodeSet {
	if s.has(i) {
		return s.without(nodeSet{i})
	}
	return s.union(nodeSet{i})
}

func (s nodeSet) quorum() int { return len(s)/2 + 1 }

// isQuorumOf reports whether s holds more than half of a list.
func (s nodeSet) isQuorumOf(list nodeSet) bool {
	return len(list)-len(list.without(s)) >= list.quorum()
}

// quorumsCanMiss reports whether two lists have quorums with no node in common. Each quorum first takes the nodes
// that are only on its own list, and the shared nodes must suffice for the rest of both.
func quorumsCanMiss(a, b nodeSet) bool {
	onlyA, onlyB := len(a.without(b)), len(b.without(a))
	return max(0, a.quorum()-onlyA)+max(0, b.quorum()-onlyB) <= len(a)-onlyA
}

func findUnsafeChanges(rng *rand.Rand) (task, bool) {
	const machines = 6
	rows := table{"\told list\tnew list"}
	var unsafe []string
	largeButSafe, hasEmptyList := false, false
	for _, name := range letters(6) {
		old := drawNodes(rng, between(rng, 2, 5), machines)
		next, changed := old, drawNodes(rng, oneOf(rng, 1, 2, 2, 2), machines)
		for _, i := range changed {
			next = next.toggled(i)
		}
		hasEmptyList = hasEmptyList || len(next) == 0
		if quorumsCanMiss(old, next) {
			unsafe = append(unsafe, name)
		} else if len(changed) > 1 {
			largeButSafe = true
		}
		rows.add("%s\t%v\t%v", name, old, next)
	}
	return task{
		text: []string{
			"Each row is a different cluster. It changes its members with a single entry, so for a while some nodes count by the old list and some by the new.",
			rows.String(),
			"A change is unsafe if a majority of the old list and a majority of the new list can have no node in common. Write the letters of the unsafe changes.",
		},
		key: key{subset(unsafe, letters(6)).named("unsafe").about("change", "changes", "row", "rows")},
	}, !hasEmptyList && largeButSafe && len(unsafe) >= 2 // counting the changed nodes won't do
}

// winnersByLists is like winners, but node i counts its votes by listOf(i).
func winnersByLists(logs []raftLog, down nodeSet, listOf func(i int) nodeSet) (found nodeSet) {
	running := nodeSet(indexes(len(logs))).without(down)
	for _, candidate := range running {
		refuses := func(voter int) bool { return !logs[candidate].isAsUpToDateAs(logs[voter]) }
		if votes := slices.DeleteFunc(slices.Clone(running), refuses); votes.isQuorumOf(listOf(candidate)) {
			found = append(found, candidate)
		}
	}
	return found
}

// couldAppend reports whether a leader may have appended the list next at an index, given how much of its log each
// node has now. The entry before it must have been committed, and have reached a node that the list adds.
func couldAppend(old, next nodeSet, index int, lengths []int) bool {
	lags := func(i int) bool { return lengths[i] < index-1 }
	caughtUp := slices.DeleteFunc(nodeSet(indexes(len(lengths))), lags)
	return caughtUp.isQuorumOf(old) && len(next.without(old).without(caughtUp)) == 0
}

func electWithLists(rng *rand.Rand) (task, bool) {
	const machines = 6
	first := drawNodes(rng, between(rng, 3, 5), machines)
	changed := rng.Perm(machines)
	second := first.toggled(changed[0])
	third := second.toggled(changed[1])
	leader := oneOf(rng, first.without(changed[:2])...)

	lists := []nodeSet{first, second, third} // at the indexes 1, 3 and 5; a write follows each
	var log table
	for i, list := range lists {
		log.add("%d\tthe members are %v", 2*i+1, list)
		log.add("%d\ta write", 2*i+2)
	}
	lengths := several(machines, func() int { return between(rng, 1, len(log)) })
	lengths[leader] = len(log)
	lastList := func(i int) nodeSet { return lists[(lengths[i]-1)/2] }

	logs := each(lengths, ofOneTerm)
	found := winnersByLists(logs, nodeSet{leader}, lastList)
	isPossible := couldAppend(first, second, 3, lengths) && couldAppend(second, third, 5, lengths)
	// Whether a node outside its own list may stand depends on its commit index, which the task doesn't give.
	outsiderWins := slices.ContainsFunc(found, func(i int) bool { return !lastList(i).has(i) })
	oneListWillDo := slices.ContainsFunc([]nodeSet{first, third}, func(list nodeSet) bool {
		return slices.Equal(found, winnersByLists(logs, nodeSet{leader}, func(int) nodeSet { return list }))
	})
	return task{
		text: []string{
			node(leader) + " has led term 1, and this is its log:",
			log.String(),
			"Each of the six machines has that log up to some index:",
			table{"\t" + strings.Join(nodes(machines), "\t"), "last index\t" + cells(lengths)}.String(),
			node(leader) + " is down for good. All the others are running, and follow the rules of the part on members. Messages may be lost. Which nodes can win term 2?",
		},
		key: key{someWinners(found, machines)},
	}, isPossible && len(found) > 0 && !outsiderWins && !oneListWillDo
}

func countJointQuorum(rng *rand.Rand) (task, bool) {
	const machines = 7
	old, next := drawNodes(rng, between(rng, 3, 5), machines), drawNodes(rng, between(rng, 3, 5), machines)
	var rows table
	var elected []string
	onlyOld, onlyNew, mostOfAll := false, false, false
	for _, name := range letters(6) {
		votes := drawNodes(rng, between(rng, 3, 5), machines)
		byOld, byNew := votes.isQuorumOf(old), votes.isQuorumOf(next)
		if byOld && byNew {
			elected = append(elected, name)
		}
		onlyOld, onlyNew = onlyOld || byOld && !byNew, onlyNew || byNew && !byOld
		mostOfAll = mostOfAll || byOld != byNew && votes.isQuorumOf(old.union(next))
		rows.add("%s\t%v", name, votes)
	}
	return task{
		text: []string{
			"A cluster with seven machines changes its members by joint consensus. The last list in a candidate's log is the joint one:",
			table{"old\t" + old.String(), "new\t" + next.String()}.String(),
			"Each row is a different election, and names all the nodes that vote for the candidate, itself included.",
			rows.String(),
			"Write the letters of the elections that the candidate wins.",
		},
		key: key{subset(elected, letters(6)).withTicks().named("wins", "won").about("election", "elections", "row", "rows")},
	}, len(elected) >= 2 && onlyOld && onlyNew && mostOfAll
}
