package stages

import (
	"zeyrho/harness/judge/guide"
	"zeyrho/harness/rig/cases"
	"zeyrho/harness/rig/cause"
)

// stage04 returns the tests of stage 04, in the order of the verdict.
func stage04() Level {
	return Level{"a write-ahead log", append(durabilityTests(), lostReplyAndKillTest(), crashPointTest(), strayZeroTest(), secondStartTest())}
}

// durabilityTests returns the tests of whether one server keeps its acknowledged writes. They need no sessions.
func durabilityTests() []Test {
	return withoutRetries(killTest(), killRestartTest(), onTheDiskTest(), diskFullTest())
}

func killTest() Test { return withEnding(Kill, fromCase(cases.Kill(), guide.Hints{})) }

func killRestartTest() Test {
	return withEnding(Kill, fromCase(cases.KillRestart(cases.PlainRestart), guide.Hints{
		ByChecker: map[string]string{
			cause.LinearizabilityChecker: "Everything acknowledged before the kill must still be there after it, including deletes and versions.",
		},
	}))
}

func lostReplyAndKillTest() Test {
	return fromCase(cases.LostReplyAndKill(), guide.Hints{
		AppliedTwice: "A write was applied twice, or applied and then refused when it was retried. " +
			"A restart must restore each session's last answer, and skip the retries in the log. " +
			"Check that the replay goes through the sessions, as a live request does.",
		ByChecker: guide.ForCheckers(
			"The same Idempotency-Key arrived before and after the kill. Each session's last answer must be persisted too, or a retry is applied twice.",
			cause.RetriedChecker, cause.CounterChecker, cause.SessionsChecker, cause.LinearizabilityChecker,
		),
	})
}
