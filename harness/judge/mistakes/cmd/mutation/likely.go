package main

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"zeyrho/harness/judge/mistakes/mutant"
	"zeyrho/harness/judge/raft/raftrules"
	"zeyrho/harness/judge/stages"
	"zeyrho/harness/util/slicesx"
)

// allTests in place of a test's name asks for a full run: the whole stage, or all tasks of a part.
const allTests = ""

// likelyTests lists the stage's tests that are most likely to find a mutant of each file, cheapest first.
// For the stage it only saves time, since a mutant that passes them gets a full run of the judge.
var likelyTests = map[string][]string{
	"store.go":       {"hello", "baseline", "lost-reply"},
	"session.go":     {"hello", "lost-reply"},
	"txn.go":         {"multi-key"},
	"main.go":        {"hello", "kill", "second-start", raftrules.Name, "one-map"},
	"node.go":        {"hello", "kill", raftrules.Name, "months-of-writes"},
	"wal.go":         {"hello", "kill", "disk-full", "on-the-disk", "stray-zero", "second-start", "crash-point", raftrules.Name, "on-the-disks", "crash-points", "figure-8"},
	"election.go":    {"hello", raftrules.Name, "leader-dies"},
	"replication.go": {"hello", raftrules.Name, "one-map", "months-of-writes", "long-gone"},
	"snapshot.go":    {raftrules.Name, "months-of-writes", "long-gone"},
}

// partTests returns the tests that a part adds, in the order of its tasks. The stage adds none.
func partTests(subject mutant.Subject) []stages.Test {
	for _, level := range slices.Concat(stages.Parts(), stages.Challenges()) {
		if level.Name == subject.Part {
			return level.Tests
		}
	}
	return nil
}

// tests returns all tests of a subject, in the order in which the judge runs them.
func tests(subject mutant.Subject) (all []stages.Test) {
	levels, _ := stages.UpTo(mutant.Stage)
	for _, level := range levels {
		all = append(all, level.Tests...)
	}
	return append(all, partTests(subject)...)
}

func namesOf(all []stages.Test) []string {
	return slicesx.Map(all, func(q stages.Test) string { return q.Name })
}

// testFlags returns the flags with which harness try runs one test of a subject, or allTests.
func testFlags(subject mutant.Subject, test string) []string {
	own := partTests(subject)
	if len(own) == 0 {
		return []string{"-stage", fmt.Sprint(mutant.Stage), "-scenario", test}
	}
	if subject.IsChallenge() {
		return []string{"-challenge", subject.Part, "-scenario", test}
	}
	allTasks := fmt.Sprint("1-", own[len(own)-1].Traits.Task)
	return []string{"-part", subject.Part, "-scenario", cmp.Or(test, allTasks)}
}

// fullRun returns the tests that a mutant must pass to count as green. A challenge has no tasks by which
// to ask for all of its own.
func fullRun(subject mutant.Subject) []string {
	if !subject.IsChallenge() {
		return []string{allTests}
	}
	return namesOf(partTests(subject))
}

// singleTests returns the tests that m gets one by one, the likeliest first. finders has, by a
// mutant's name, the test that found it.
func singleTests(subject mutant.Subject, m mutant.Mutant, finders map[string]string) (names []string) {
	candidates := likelyTests[m.File]
	if subject.IsChallenge() {
		candidates = fullRun(subject)
		slices.Reverse(candidates) // its search comes last, and finds most
	} else if subject.Part != "" { // with the part turned off, its lines must leave the stage's guarantees alone
		candidates = slices.Concat(byNeighbours(partTests(subject), m, finders), []string{"hello"}, candidates)
	}
	known := namesOf(tests(subject))
	for _, name := range slices.Concat([]string{finders[m.Name]}, candidates) {
		if slices.Contains(known, name) && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// byNeighbours orders a part's tests, so that no part needs a table such as likelyTests. First come
// those that have found the most mutants in m's function, and then in its file. The others follow in the
// order of the page, beginning at the likeliest, since the next task often refines the same code.
func byNeighbours(all []stages.Test, m mutant.Mutant, finders map[string]string) (names []string) {
	function, _, _ := strings.Cut(m.Name, ":")
	inFunction, inFile := map[string]int{}, map[string]int{}
	for name, test := range finders {
		if strings.HasPrefix(name, function+":") {
			inFunction[test]++
		}
		if strings.HasPrefix(name, m.File+" ") {
			inFile[test]++
		}
	}
	likelierFirst := func(a, b string) int { return cmp.Or(inFunction[b]-inFunction[a], inFile[b]-inFile[a]) }

	names = namesOf(all)
	likeliest := slices.Index(names, slices.MinFunc(names, likelierFirst))
	names = slices.Concat(names[likeliest:], names[:likeliest])
	slices.SortStableFunc(names, likelierFirst)
	return names
}
