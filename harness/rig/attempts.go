package rig

import "slices"

// Undecided is the obstacle of a run that is inconclusive for no better known reason.
const Undecided = "undecided"

// JoinAttempts follows first with further runs until one has decided its test. It returns the run that counts,
// and the earlier ones, which the caller must mention. The judge and the matrix repeat a whole test only here.
//
// obstacle names what has left a run undecided. It must return "" for a pass and for any violation: a rare bug may
// never show a second time. Each obstacle is worth one more attempt.
func JoinAttempts[Run any](first Run, again func() Run, obstacle func(Run) string) (counts Run, setAside []Run) {
	var met []string
	for counts = first; ; counts = again() {
		name := obstacle(counts)
		if name == "" || slices.Contains(met, name) {
			return counts, setAside
		}
		met, setAside = append(met, name), append(setAside, counts)
	}
}
