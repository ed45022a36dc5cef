//go:build !nohttp

package matrix

import (
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cases"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/workload"
)

func diskErrors() Scenario {
	return Scenario{
		Name: "disk-errors",
		Asks: "The disk fails or fills up: is a write ever acknowledged that did not reach it?",
		Cells: []Cell{
			{
				Column: "04", World: Real, Expect: Safe,
				Run: func(r *rig.Run) {
					runHeld(r, "errors")
					cases.FullDisk(r, cases.RestartWithLimit)
				},
				Checkers: []check.Checker{
					workload.AnsweredWithoutFaults, check.Witness("acknowledged"), check.Witness("told"), check.Witness("full"), check.Durable, workload.Linearizable, check.Versions, check.Once, workload.Liveness(3),
					check.Coverage(check.Need{OK: 100, Faults: []string{"no file may grow"}}),
				},
			},
			journalCell("disk-errors", Safe, "errors"),
			{ // a node's real loop, which no simulation runs
				Column: "05", World: Real, Expect: Safe, Checkers: []check.Checker{check.Witness("acknowledged")},
				Asks: "The disk hangs in the middle of a sync: is the write acknowledged before it has reached the disk?",
				Run:  func(r *rig.Run) { runHeld(r, "loop") },
			},
		},
	}
}

func bitRot() Scenario {
	return Scenario{
		Name: "bit-rot",
		Asks: "A bit flips in synced data, or a file vanishes: does the store report it, and leave the files unchanged?",
		Cells: append([]Cell{
			{
				Column: "04", World: Real, Expect: Safe, Run: rottenFiles, Flags: []string{"-segment", "8192"},
				Checkers: []check.Checker{workload.AnsweredWithoutFaults, check.Witness("refusal"), check.Durable, check.Versions},
			},
			journalCell("bit-rot", Safe, "refusal"),
		}, restoredCells()...),
	}
}

// rottenFiles damages copies of a real server's files in many ways and starts the program on each
// copy. Then it truncates a file that the server is using. In the end it reads the good data back.
func rottenFiles(r *rig.Run) {
	r.Load("warm-up", 2, workload.LogFillingWrites(r.Scaled(60)))
	r.TheServer().Kill()
	r.RecordFault("disk", "files of the journal are damaged, in copies")
	damagedJournals(r)
	tornInPipe(r)
	r.TheServer().Start()
	truncateOpenJournal(r)
	r.ReadBack(workload.Keys(8)...)
}

func diskGone() Scenario {
	return rowOf(cases.DiskGone(), []Cell{{
		Column: "04", World: Real, Expect: Fails, FixedBy: "05", Checker: "durability",
		Why: "There is one copy, on one disk. When the disk is gone, so is everything else.",
	}})
}
