package stages

import (
	"zeyrho/harness/judge/guide"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cases"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/curl"
)

// stage03 returns the tests of stage 03, in the order of the verdict.
func stage03() Level {
	return Level{"a server", []Test{lostReplyTest()}}
}

func lostReplyTest() Test {
	t := fromCase(cases.LostReply(), guide.Hints{
		ByChecker: guide.ForCheckers(
			"The same Idempotency-Key arrived twice. The second time, repeat the first answer and change nothing.",
			cause.LinearizabilityChecker, cause.CounterChecker, cause.SessionsChecker,
		),
	})
	t = t.onlyIf(func(r *rig.Run) bool {
		g, put := &prober{}, curl.Request{Method: "PUT", Path: "/kv/seats", Body: "36"}
		return g.runOverlappingRetries(r, cause.NumbersChecker, put, g.expectWritten, g.expectSameAnswer)
	})
	return withProbesFirst(cause.NumbersChecker, withEnding(NoEnding, t), (*prober).sessionProbes)
}
