package matrix

import (
	"fmt"

	"zeyrho/harness/check"
	"zeyrho/harness/internal/cases"
	"zeyrho/harness/internal/cases/workload"
	"zeyrho/harness/internal/rig"
)

// The scenarios in this file lose replies on their way from a server to its clients.

func lostReply() Scenario {
	shared := cases.LostReply()
	return rowOf(shared, forColumns([]string{"03", "04"}, Cell{
		World: Real, Expect: Pass, Run: shared.Run, Flags: []string{"-sessions", fmt.Sprint(cases.FewSessions)},
		Checkers: shared.Checkers,
	}))
}

func lostReplyAndKill() Scenario {
	shared := cases.LostReplyAndKill()
	return rowOf(shared, []Cell{
		{
			Column: "03", World: Real, Expect: Fails, FixedBy: "04", Checker: "durability", Run: dropAndKill,
			Checkers: []check.Checker{check.Durable, check.Coverage(check.Need{Unknown: 1, Faults: []string{"a reply is lost"}})},
			Why:      "The restarted server knows neither the write nor who asked for it. It says so (‘it may have happened’), but the writes it acknowledged are gone.",
		},
		{
			Column: "04", World: Real, Expect: Pass, Run: shared.Run,
			Checkers: shared.Checkers,
		},
	})
}

// dropAndKill loses a reply and kills the server while the client is still waiting.
func dropAndKill(r *rig.Run) {
	each := r.Scaled(40)
	r.Load("faults", 3, workload.MixedOps(each, workload.Keys(60)), rig.Fault{At: 2 * each, Node: "server", Text: "a reply is lost; then kill -9, and restart", Do: func() { cases.DropUntilKilled(r) }})
	r.ReadBack(workload.Keys(60)...)
}
