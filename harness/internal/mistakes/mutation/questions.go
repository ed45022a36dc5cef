package main

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"zeyrho/harness/internal/judge/raft/raftrules"
	"zeyrho/harness/internal/judge/stages"
	"zeyrho/harness/internal/mistakes/mutant"
)

// allQuestions in place of a question's name asks for a full run: the whole stage, or all pieces of a part.
const allQuestions = ""

// likelyQuestions lists the stage's questions that are most likely to find a mutant of each file, cheapest first.
// For the stage it only saves time, since a mutant that passes them gets a full run of the judge.
var likelyQuestions = map[string][]string{
	"store.go":       {"hello", "baseline", "lost-reply"},
	"session.go":     {"hello", "lost-reply"},
	"txn.go":         {"multi-key"},
	"main.go":        {"hello", "ghost", raftrules.Name, "one-map"},
	"node.go":        {"hello", "ghost", raftrules.Name, "months-of-writes"},
	"wal.go":         {"hello", "ghost", "disk-full", "on-the-disk", "stray-zero", "crash-point", raftrules.Name, "on-the-disks", "crash-points", "figure-8"},
	"election.go":    {"hello", raftrules.Name, "leader-dies"},
	"replication.go": {"hello", raftrules.Name, "one-map", "months-of-writes", "long-gone"},
	"snapshot.go":    {raftrules.Name, "months-of-writes", "long-gone"},
}

// partQuestions returns the questions that a part adds, in the order of its pieces. The stage adds none.
func partQuestions(subject mutant.Subject) []stages.Test {
	for _, level := range stages.Parts() {
		if level.Name == subject.Part {
			return level.Tests
		}
	}
	return nil
}

// questions returns all that a subject can be asked, in the order in which the judge asks it.
func questions(subject mutant.Subject) (all []stages.Test) {
	levels, _ := stages.UpTo(mutant.Stage)
	for _, level := range levels {
		all = append(all, level.Tests...)
	}
	return append(all, partQuestions(subject)...)
}

func isQuestion(subject mutant.Subject, name string) bool {
	return slices.ContainsFunc(questions(subject), func(q stages.Test) bool { return q.Name == name })
}

// questionFlags returns the flags with which harness try asks a subject one question, or allQuestions.
func questionFlags(subject mutant.Subject, question string) []string {
	own := partQuestions(subject)
	if len(own) == 0 {
		return []string{"-step", fmt.Sprint(mutant.Stage), "-scenario", question}
	}
	allPieces := fmt.Sprint("1-", own[len(own)-1].Traits.Piece)
	return []string{"-part", subject.Part, "-scenario", cmp.Or(question, allPieces)}
}

// singleQuestions returns the questions that m gets one by one, the likeliest first. finders has, by a
// mutant's name, the question that found it.
func singleQuestions(subject mutant.Subject, m mutant.Mutant, finders map[string]string) (names []string) {
	candidates := likelyQuestions[m.File]
	if subject.Part != "" { // with the part turned off, its lines must leave the stage's promises alone
		candidates = slices.Concat(byNeighbours(partQuestions(subject), m, finders), []string{"hello"}, candidates)
	}
	for _, name := range slices.Concat([]string{finders[m.Name]}, candidates) {
		if isQuestion(subject, name) && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// byNeighbours orders a part's questions, so that no part needs a table such as likelyQuestions. First come
// those that have found the most mutants in m's function, and then in its file. The others follow in the
// order of the page, beginning at the likeliest, since the next piece often refines the same code.
func byNeighbours(all []stages.Test, m mutant.Mutant, finders map[string]string) (names []string) {
	function, _, _ := strings.Cut(m.Name, ":")
	inFunction, inFile := map[string]int{}, map[string]int{}
	for name, question := range finders {
		if strings.HasPrefix(name, function+":") {
			inFunction[question]++
		}
		if strings.HasPrefix(name, m.File+" ") {
			inFile[question]++
		}
	}
	likelierFirst := func(a, b string) int { return cmp.Or(inFunction[b]-inFunction[a], inFile[b]-inFile[a]) }

	for _, q := range all {
		names = append(names, q.Name)
	}
	likeliest := slices.Index(names, slices.MinFunc(names, likelierFirst))
	names = slices.Concat(names[likeliest:], names[:likeliest])
	slices.SortStableFunc(names, likelierFirst)
	return names
}
