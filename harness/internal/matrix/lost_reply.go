package matrix

import (
	"fmt"

	"zeyrho/harness/check"
	"zeyrho/harness/internal/cases"
	"zeyrho/harness/internal/rig"
)

// The scenarios in this file lose replies on their way from a server to its clients.

func lostReply() rig.Scenario {
	s := cases.LostReplyCase()
	s.Cells = forColumns([]string{"03", "04"}, rig.Cell{
		World: rig.Real, Expect: rig.Pass, Run: s.Cells[0].Run, Flags: []string{"-sessions", fmt.Sprint(cases.FewSessions)},
		Checkers: s.Cells[0].Checkers,
	})
	return s
}

func lostReplyAndKill() rig.Scenario {
	s := cases.LostReplyAndKillCase()
	s.Cells = []rig.Cell{
		{
			Column: "03", World: rig.Real, Expect: rig.Fails, FixedBy: "04", Checker: "durability", Run: dropAndKill,
			Checkers: []check.Checker{check.Durable, check.Coverage(check.Need{Unknown: 1, Faults: []string{"a reply is lost"}})},
			Why:      "The restarted server knows neither the write nor who asked for it. It says so (‘it may have happened’), but the writes it acknowledged are gone.",
		},
		{
			Column: "04", World: rig.Real, Expect: rig.Pass, Run: s.Cells[0].Run,
			Checkers: s.Cells[0].Checkers,
		},
	}
	return s
}

// dropAndKill loses a reply and kills the server while the client is still waiting.
func dropAndKill(r *rig.Run) {
	each := r.Scaled(40)
	r.Load("faults", 3, rig.MixedOps(each, rig.Keys(60)), rig.Fault{At: 2 * each, Node: "server", Text: "a reply is lost; then kill -9, and restart", Do: func() { cases.DropUntilKilled(r) }})
	r.ReadBack(rig.Keys(60)...)
}
