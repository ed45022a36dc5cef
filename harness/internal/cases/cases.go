package cases

import (
	"time"

	"zeyrho/harness/check"
	"zeyrho/harness/internal/judge/guide"
	"zeyrho/harness/internal/rig"
)

// The cases in this file are put to our steps and to a reader's store alike. Each has one cell, in no column.

// BaselineCase has one user try every kind of operation.
func BaselineCase() rig.Scenario {
	return rig.Scenario{
		Name:     "baseline",
		Question: "One user, no fault: does the store behave like a map with versions?",
		Cells: []rig.Cell{{
			Run:      func(r *rig.Run) { SingleUserLoad(r, "kä/6") },
			Checkers: []check.Checker{check.StartedEmpty, rig.AnsweredWithoutFaults, check.Model, check.Coverage(check.Need{OK: 120, Conflicts: 5})},
		}},
	}
}

// ContentionCase has several users write the same keys.
func ContentionCase() rig.Scenario {
	return rig.Scenario{
		Name:     "contention",
		Question: "Several users write the same keys at the same moment: is anything lost?",
		Cells: []rig.Cell{{
			Run: Contended, Checkers: rig.With(rig.AtomicCheckers(), check.Counter("counter")),
		}},
		Hints: guide.Hints{
			ByChecker: guide.ForCheckers(
				"Two requests ran concurrently. Checking the condition, assigning a version and writing must be one atomic step, under one lock. Reads need that lock, too.",
				"versions", "race", "linearizability", "counter",
			),
		},
	}
}

// KillRestartCase kills the server again and again, under load.
func KillRestartCase() rig.Scenario {
	return rig.Scenario{
		Name:     "kill-restart",
		Question: "kill -9 under load, then a restart: is every acknowledged write still there?",
		Cells: []rig.Cell{{
			Run: killKept, Checkers: rig.With(rig.DurableCheckers(6), check.Coverage(check.Need{OK: 150, Faults: []string{"kill -9"}})),
		}},
		Hints: guide.Hints{
			ByChecker: map[string]string{
				"linearizability": "Everything acknowledged before the kill must still be there after it, including deletes and versions.",
			},
		},
	}
}

// KillCase kills the server once. The first loss is easier to see if nothing is written over it.
func KillCase() rig.Scenario {
	return rig.Scenario{
		Name:     "kill",
		Question: KillRestartCase().Question,
		Cells: []rig.Cell{{
			Run: func(r *rig.Run) { LoadWithKills(r, 4, 1, 100) }, Checkers: []check.Checker{rig.AnsweredWithoutFaults, check.Durable, rig.LivenessChecker(4)},
		}},
	}
}

// LostReplyCase loses replies to writes.
func LostReplyCase() rig.Scenario {
	return rig.Scenario{
		Name:     "lost-reply",
		Question: "The reply to a write gets lost and the client tries again: is the write applied once?",
		Cells: []rig.Cell{{
			Run:      loseReplies,
			Checkers: rig.With(rig.AtomicCheckers(), check.Witness("retried"), check.Once, rig.LivenessChecker(4), check.Counter("counter"), check.Coverage(check.Need{Unknown: 1, Faults: []string{"the reply", "every reply"}})),
		}},
		Hints: guide.Hints{
			ByChecker: guide.ForCheckers(
				"The same Idempotency-Key arrived twice. The second time, repeat the first answer and change nothing.",
				"linearizability", "counter", "sessions",
			),
		},
	}
}

// LostReplyAndKillCase loses replies, and kills the server before the retry.
func LostReplyAndKillCase() rig.Scenario {
	return rig.Scenario{
		Name:     "lost-reply-and-kill",
		Question: "The reply is lost, the server is killed, the client tries again: is the command applied exactly once, and does it last?",
		Cells: []rig.Cell{{
			Run:      dropAndKillKept,
			Checkers: rig.With(rig.DurableCheckers(4), check.Witness("retried"), check.Coverage(check.Need{OK: 120, Faults: []string{"the replies to a client are lost"}})),
		}},
		Hints: guide.Hints{
			ByChecker: guide.ForCheckers(
				"The same Idempotency-Key arrived before and after the kill. Each session's last answer must be persisted, too.",
				"retried", "counter", "sessions",
			),
		},
	}
}

// ClientPausedCase stops a client in the middle of a request.
func ClientPausedCase() rig.Scenario {
	return rig.Scenario{
		Name:     "client-paused",
		Question: "One client is paused at the worst moment: do the others have to wait for it?",
		Cells: []rig.Cell{{
			Run:      pauseAsker,
			Checkers: []check.Checker{rig.AnsweredWithoutFaults, rig.Linearizable, check.Versions, check.Gap("faults", time.Second), rig.LivenessChecker(4), check.Witness("paused")},
		}},
		Hints: guide.Hints{
			ByChecker: map[string]string{
				"gap": "One slow client is blocking the others. Give each connection a thread of its own, and don't hold a lock while you read a request.",
			},
		},
	}
}

// RollingRestartCase stops a busy server gently.
func RollingRestartCase() rig.Scenario {
	return rig.Scenario{
		Name:     "rolling-restart",
		Question: "A busy server is asked to stop (SIGTERM) and is then restarted: does it answer every request it accepted?",
		Cells: []rig.Cell{{
			Run: RestartUnderLoad, Checkers: rig.With(DrainCheckers(), check.Durable, rig.Linearizable, check.Versions),
		}},
		Hints: guide.Hints{
			ByChecker: map[string]string{
				"linearizability": "Read your files before you listen: the very first client must see everything.",
				"drain":           "After SIGTERM, accept no new connections, finish the requests in flight, and exit.",
			},
		},
	}
}

// DrainCheckers returns the checkers for a server that answers every request it has accepted.
func DrainCheckers() []check.Checker {
	return []check.Checker{rig.AnsweredWithoutFaults, check.Witness("drain"), check.Coverage(check.Need{OK: 100, Faults: []string{"SIGTERM"}}), restartGap, rig.LivenessChecker(4)}
}

// MultiKeyCase moves money with a PUT for each key.
func MultiKeyCase() rig.Scenario {
	return rig.Scenario{
		Name:     "multi-key",
		Question: "Money moves between two keys while others look: is the total always right?",
		Cells: []rig.Cell{{
			Run:      func(r *rig.Run) { Transfers(r, transfer) },
			Checkers: []check.Checker{rig.AnsweredWithoutFaults, check.Bank("acct-", accounts*opening, "liveness", "quiet"), check.Versions},
		}},
		Hints: guide.Hints{
			ByChecker: map[string]string{
				"bank": "A transaction is atomic: no client may see half of it. Check all conditions, write everything, and only then let the next request in.",
			},
		},
	}
}

// DiskGoneCase removes the server's directory for good.
func DiskGoneCase() rig.Scenario {
	return rig.Scenario{
		Name:     "disk-gone",
		Question: "The machine burns, and its disk with it: does every acknowledged write survive somewhere?",
		Cells: []rig.Cell{{
			Run:      destroyDisk,
			Checkers: []check.Checker{rig.AnsweredWithoutFaults, check.Durable, rig.LivenessChecker(4), check.Coverage(check.Need{OK: 120, Faults: []string{"the server is killed"}})},
		}},
	}
}

// MonthsOfWritesQuestion is asked of our steps and of a reader's store, in different ways.
const MonthsOfWritesQuestion = "The same few keys are written for months: does the space used stay in proportion to the data?"
