package matrix

import (
	"zeyrho/harness/check"
	"zeyrho/harness/internal/cases"
	"zeyrho/harness/internal/rig"
)

func diskErrors() rig.Scenario {
	return rig.Scenario{
		Name:     "disk-errors",
		Question: "The disk fails or fills up: is a write ever acknowledged that did not reach it?",
		Cells: []rig.Cell{
			withParts(rig.Cell{
				Column: "04", World: rig.Real, Expect: rig.Safe,
				Run: func(r *rig.Run) {
					runHeld(r, "errors")
					cases.FullDisk(r, cases.RestartWithLimit)
				},
				Checkers: []check.Checker{
					rig.AnsweredWithoutFaults, check.Witness("acknowledged"), check.Witness("told"), check.Witness("full"), check.Durable, rig.Linearizable, check.Versions, check.Once, rig.LivenessChecker(3),
					check.Coverage(check.Need{OK: 100, Faults: []string{"no file may grow"}}),
				},
			}, "journal", "directory"),
			journalCell("disk-errors", rig.Safe, "errors"),
			{ // a node's real loop, which no simulation runs
				Column: "05", World: rig.Real, Expect: rig.Safe, Checkers: []check.Checker{check.Witness("acknowledged")},
				Run: func(r *rig.Run) { runHeld(r, "loop") },
			},
		},
	}
}

func bitRot() rig.Scenario {
	return rig.Scenario{
		Name:     "bit-rot",
		Question: "Data was safely written, and then a bit flips or a file vanishes: does the store say so and touch nothing?",
		Cells: append([]rig.Cell{
			{
				Column: "04", World: rig.Real, Expect: rig.Safe, Run: rottenFiles, Flags: []string{"-segment", "8192"},
				Checkers: []check.Checker{rig.AnsweredWithoutFaults, check.Witness("refusal"), check.Durable, check.Versions},
			},
			journalCell("bit-rot", rig.Safe, "refusal"),
		}, lostEndCells()...),
	}
}

// rottenFiles damages copies of a real server's files in many ways and starts the program on each
// copy. Then it truncates a file that the server is using. In the end it reads the good data back.
func rottenFiles(r *rig.Run) {
	r.Load("warm-up", 2, rig.LogFillingWrites(r.Scaled(60)))
	r.Sys.Kill()
	r.RecordFault("disk", "files of the journal are damaged, in copies")
	damagedJournals(r)
	tornInPipe(r)
	r.Sys.Restart()
	truncateOpenJournal(r)
	r.ReadBack(rig.Keys(8)...)
}

func diskGone() rig.Scenario {
	s := cases.DiskGoneCase()
	s.Cells = []rig.Cell{{
		Column: "04", World: rig.Real, Expect: rig.Fails, FixedBy: "05", Checker: "durability", Run: s.Cells[0].Run,
		Checkers: s.Cells[0].Checkers,
		Why:      "There is one copy, on one disk. When the disk is gone, so is everything else.",
	}}
	return s
}
