package clustersim

import (
	"time"

	"zeyrho/harness/rig/feature"
)

// The scenarios whose operator takes backups and restores them: see operator_backups.go.

var backupScenarios = []Scenario{{
	Name:     "operator-restores",
	Question: "An operator copies directories at any moment, and later starts any copy or original on any node: is a write lost that no restore was meant to undo?",
	Judges:   standardExcept("linearizability", "session"), // a replaced leader serves stale reads: see split
	Elected:  []string{"linearizability", "session"},
	Needs:    []string{string(startCopy), string(startOriginal), refusedDirectory, otherHistory, ledAfterRestore, cleanStop, keptEntries, refusedBackup},
	Quick:    5, generate: (*generator).operatorRestores,
}, {
	Name:     "repair-after-restore",
	Question: "After a restore, an operator replaces and wipes nodes, and old machines come back: does the cluster regain its full strength?",
	Judges:   standardExcept("linearizability", "session"), // a replaced leader serves stale reads: see split
	Elected:  []string{"linearizability", "session"},
	Needs:    []string{ledAfterRestore, refilled, staleContact},
	Quick:    3, generate: (*generator).repairAfterRestore,
}}

// operatorRestores draws what the operator does with directories, among the other commands of the step.
func (g *generator) operatorRestores() {
	g.atShell()
	g.Work.Odd = 0 // a scan would show the keys of earlier histories
	g.handleDirectories(g.openBackups())
}

// repairAfterRestore restores the cluster, and then empties a node while an old machine is running. The old
// machine is the first to reach it. Drawn commands follow.
func (g *generator) repairAfterRestore() {
	g.atShell()
	g.Work.Odd = 0
	g.Times.Faults += Span(2 * opening)

	g.at(0, Fault{Kind: backUp})
	g.at(500*ms, Fault{Kind: restoreAll})
	if g.elects() {
		g.replaceAndWipe()
	} else {
		g.wipeBesideOldLeader()
	}
	g.handleDirectories(3 * opening)
}

// replaceAndWipe replaces n3 with n4, and lets n4 lead. Then the old machine of n3 comes back, and n1 loses its disk.
func (g *generator) replaceAndWipe() {
	g.cluster(3, 0)
	g.Learners = 1
	g.at(3500*ms, Fault{Kind: addMember, Node: "n4", To: leader, Size: 1})
	g.at(4500*ms, Fault{Kind: Campaign, Node: "n4"})
	g.at(5500*ms, Fault{Kind: removeMember, Node: "n3", To: leader})
	g.at(6500*ms, Fault{Kind: startOriginal, Node: "n3", For: Span(10 * ms)})
	g.at(7*sec, Fault{Kind: Cut, Node: leader, To: "n1", For: Span(2 * sec)})
	g.at(7*sec, Fault{Kind: startEmpty, Node: "n1", For: Span(10 * ms)})
	if g.votes() {
		return
	}

	// An old machine speaks only to the control plane. So the plane loses its disk too.
	g.at(10*sec, Fault{Kind: DiskGone, Node: controller, For: Span(10 * ms)})
	for _, member := range []string{"n1", "n2", "n4"} {
		g.at(10*sec, Fault{Kind: Cut, Node: member, To: controller, For: Span(300 * ms)})
	}
}

// wipeBesideOldLeader brings back the old machine of n1, which still believes that it leads, and then n5 loses its disk.
func (g *generator) wipeBesideOldLeader() {
	g.cluster(5, 0)
	g.at(1500*ms, Fault{Kind: promoteLongest})
	g.at(4*sec, Fault{Kind: startOriginal, Node: "n1", For: Span(10 * ms)})
	g.at(4500*ms, Fault{Kind: promoteLongest})
	g.at(6*sec, Fault{Kind: Cut, Node: leader, To: "n5", For: Span(sec)})
	g.at(6*sec, Fault{Kind: startEmpty, Node: "n5", For: Span(10 * ms)})
}

// handleDirectories draws the operator's commands, which begin at from.
func (g *generator) handleDirectories(from time.Duration) {
	longest := func(at time.Duration) { g.at(at, Fault{Kind: promoteLongest}) }
	swap := func(kind Kind) func(time.Duration) {
		return func(at time.Duration) {
			f := Fault{Kind: kind, Node: g.anyNode(), Size: g.rng.IntN(3), For: Span(g.between(0, 300*ms))}
			if g.rng.IntN(6) == 0 {
				f.To = "n1"
			}
			g.at(at, f)
			longest(at + g.between(0, sec))
		}
	}
	restore := func(at time.Duration) {
		g.at(at, Fault{Kind: restoreAll, Size: g.rng.IntN(3) / 2, For: Span(g.between(0, sec))})
		longest(at + g.between(sec, 2*sec))
	}
	choices := append(g.anyStep(), longest, swap(startEmpty), swap(startOriginal), swap(startOriginal), swap(startCopy), swap(startCopy), restore, restore)
	if g.elects() {
		choices = append(choices, func(at time.Duration) { g.at(at, Fault{Kind: removeMember, Node: g.anyNode(), To: leader}) })
	}
	if feature.Learners.In(g.Column) || g.elects() {
		g.Learners = max(g.Learners, g.rng.IntN(2))
		choices = append(choices, func(at time.Duration) { g.at(at, Fault{Kind: addMember, Node: g.anyNode(), To: leader, Size: 1}) })
	}
	g.typeAtRandom(from, choices)

	g.at(from, Fault{Kind: backUp})
	for range g.rng.IntN(8) {
		f := Fault{Kind: backUp, Node: []string{"", g.anyNode()}[g.rng.IntN(2)], For: Span(g.rng.IntN(2)) * Span(50*ms)}
		g.at(g.between(from, g.Times.Faults.time()), f)
	}
}

// openBackups plans the opening of this seed, if it has one, and returns when the drawn commands may begin.
func (g *generator) openBackups() time.Duration {
	openings := [8]func(){1: g.loneCopies, 2: g.originalOfEarlierHistory, 3: g.replacedDiskReturns, 4: g.copiesOfTwoTimes, 5: g.backupFoundLate}
	if openings[g.Seed%8] == nil {
		return 0
	}
	g.cluster(3, 0)
	g.Times.Faults += Span(opening)
	openings[g.Seed%8]()
	return 2 * opening
}

// endTerm ends the leader's term, so that the logs end in a later one. It takes two seconds.
func (g *generator) endTerm(at time.Duration) {
	g.at(at, Fault{Kind: Split, Node: leader, Size: 1, For: Span(1800 * ms)})
	g.at(at+100*ms, Fault{Kind: promoteLongest, Node: leader})
}

// loneCopies starts n2 on a copy, and later restores it alone.
func (g *generator) loneCopies() {
	g.at(0, Fault{Kind: backUp})
	g.at(sec, Fault{Kind: startCopy, Node: "n2", For: Span(10 * ms)})
	g.at(4*sec, Fault{Kind: startCopy, Node: "n2", Size: 1, For: Span(10 * ms)})
}

// originalOfEarlierHistory restores the cluster, and then puts back the original of n2, whose log goes on in the old history.
func (g *generator) originalOfEarlierHistory() {
	g.at(0, Fault{Kind: backUp})
	g.endTerm(0)
	g.at(2*sec, Fault{Kind: restoreAll})
	g.at(2700*ms, Fault{Kind: promoteLongest})
	g.at(6*sec, Fault{Kind: startOriginal, Node: "n2", For: Span(10 * ms)})
}

// replacedDiskReturns lets n2 catch up on an empty directory, and acknowledge writes that n3 misses. Then the
// leader stops, and the old directory of n2 is back.
func (g *generator) replacedDiskReturns() {
	g.at(0, Fault{Kind: startEmpty, Node: "n2", For: Span(10 * ms)})
	g.at(2*sec, Fault{Kind: Kill, Node: "n3", For: Span(1100 * ms)})
	g.at(3*sec, Fault{Kind: Kill, Node: "n1", For: Span(3 * sec)})
	g.at(3*sec, Fault{Kind: startOriginal, Node: "n2", For: Span(100 * ms)})
	g.at(3300*ms, Fault{Kind: promoteLongest})
}

// copiesOfTwoTimes restores early copies of n1 and n2, and a later one of n3, which the others cannot reach at first.
func (g *generator) copiesOfTwoTimes() {
	g.at(0, Fault{Kind: backUp, Node: "n1"})
	g.at(0, Fault{Kind: backUp, Node: "n2"})
	g.at(sec, Fault{Kind: backUp, Node: "n3"})
	g.at(2*sec, Fault{Kind: restoreAll})
	g.at(2*sec, Fault{Kind: Split, Node: "n3", Size: 1, For: Span(3 * sec)})
	g.at(3*sec, Fault{Kind: promoteLongest, Node: "n3"})
	g.at(5100*ms, Fault{Kind: promoteLongest})
}

// backupFoundLate restores n1 and n2, while n3 starts empty. Once they serve, n3 is restored with their token,
// from a copy whose log ends in a later term than theirs did.
func (g *generator) backupFoundLate() {
	g.at(0, Fault{Kind: backUp, Node: "n1"})
	g.at(0, Fault{Kind: backUp, Node: "n2"})
	g.endTerm(0)
	g.at(2*sec, Fault{Kind: Kill, Node: leader, For: Span(10 * ms)})
	g.at(3500*ms, Fault{Kind: backUp, Node: "n3"})
	g.at(3600*ms, Fault{Kind: restoreAll, Size: 1})
	g.at(4300*ms, Fault{Kind: promoteLongest, Size: 1})
	g.at(7*sec, Fault{Kind: startCopy, Node: "n3", Size: 2, For: Span(10 * ms)})
}
