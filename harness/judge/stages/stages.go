package stages

import (
	"slices"

	"zeyrho/harness/judge/guide"
	"zeyrho/harness/rig/cases"
)

// Last is the number of the last stage.
const Last = 8

// UpTo returns the tests of the first n stages, a level for each. It also returns the test whose failure
// is the reason for the next stage; after the last stage, there is none.
func UpTo(n int) (levels []Level, next []Test) {
	all := []Level{stage01(), stage02(), stage03(), stage04(), stage05(n), stage06(n), stage07(), stage08()}
	n = min(n, Last)
	switch n {
	case 4: // this failure and the next are best seen without the feature that cures them
		next = []Test{fromCase(cases.DiskGone(), guide.Hints{
			Unavoidable: "The judge has deleted DIR. No single server survives that: stage 05 keeps copies on other nodes.",
		})}
	case 7:
		next = onCluster(halfATransferTest())
	case Last:
	default:
		next = slices.Clone(all[n].Tests[:1])
	}
	for i := range next { // the failure is easiest to see in a plain plot
		next[i].BeginsEmpty = true
	}
	if n == Last {
		for _, level := range all {
			withTxns(level.Tests)
		}
	}
	return all[:n], next
}

// withTxns lets the frames of tests use transactions.
func withTxns(tests []Test) []Test {
	for i := range tests {
		tests[i].mayHaveTxns = true
	}
	return tests
}

// All returns every test, some of them more than once.
func All() (all []Test) {
	stages, _ := UpTo(Last)
	for _, l := range slices.Concat(Levels(false), Levels(true), stages, Parts(), Challenges()) {
		all = append(all, l.Tests...)
	}
	for n := 1; n < Last; n++ {
		_, next := UpTo(n)
		all = append(all, next...)
	}
	return all
}
