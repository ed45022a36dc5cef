package stages

import (
	"zeyrho/harness/internal/judge/guide"
	"zeyrho/harness/internal/rig/cases"
	"zeyrho/harness/internal/rig/cause"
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
	return withProbesFirst(cause.NumbersChecker, inMemory(t), (*prober).sessionProbes)
}
