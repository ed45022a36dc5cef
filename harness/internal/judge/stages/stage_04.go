package stages

import (
	"fmt"

	"zeyrho/harness/check"
	"zeyrho/harness/internal/cases"
	"zeyrho/harness/internal/guarantee"
	"zeyrho/harness/internal/judge/guide"
	"zeyrho/harness/internal/rig"
)

// stage04 returns the tests of stage 04, in the order of the verdict.
func stage04() Level {
	return Level{"a write-ahead log", append(durabilityTests(), lostReplyAndKillTest(), crashPointTest(), strayZeroTest())}
}

// durabilityTests returns the tests of whether one server keeps its acknowledged writes. They need no sessions.
func durabilityTests() []Test {
	return withoutRetries(fromCase(cases.Kill(), guide.Hints{}), killRestartTest(), ghostTest(), onTheDiskTest(), diskFullTest())
}

func killRestartTest() Test {
	return fromCase(cases.KillRestart(cases.PlainRestart), guide.Hints{
		ByChecker: map[string]string{
			"linearizability": "Everything acknowledged before the kill must still be there after it, including deletes and versions.",
		},
	})
}

// ghostTest kills the store right after a delete. No remaining value carries the delete's
// version, yet that version must not be handed out again. One of the values is not valid
// text.
func ghostTest() Test {
	return Test{
		Name:     "ghost",
		Asks:     "The last change before kill -9 was a delete: does the next write get a version that has never been used?",
		Checkers: []check.Checker{guarantee.AnsweredWithoutFaults, check.Durable, check.Versions, check.Coverage(check.Need{OK: 15, Faults: []string{"kill -9"}})},
		Run: func(r *rig.Run) {
			for i := range 3 {
				r.Load("warm-up", 1, func(w *rig.Worker) {
					w.Put("bytes", "caf\xe9 \x00\xff "+w.Value(), nil)
					w.Put("k1", w.Value(), nil)
					w.Delete("k1", nil)
				})
				r.RecordFault("store", "kill -9, and restart")
				r.KillAndRestart()
				r.Load("warm-up", 1, func(w *rig.Worker) { w.Put(fmt.Sprint("next", i), w.Value(), nil) })
			}
			r.ReadBack("bytes", "k1")
		},
		Hints: guide.Hints{
			ByChecker: map[string]string{
				"versions": "After a restart, versions must continue from the highest ever handed out, which may be higher than any left in the map.",
			},
		},
	}
}

func lostReplyAndKillTest() Test {
	return withNewSessionNames(fromCase(cases.LostReplyAndKill(), guide.Hints{
		ByChecker: guide.ForCheckers(
			"The same Idempotency-Key arrived before and after the kill. Each session's last answer must be persisted, too.",
			"retried", "counter", "sessions",
		),
	}))
}
