package scenario

import (
	"time"

	"zeyrho/harness/check"
	"zeyrho/harness/internal/guide"
)

// The cases in this file are put to our steps and to a reader's store alike. Each has one cell, in no column.

// baselineCase has one user try every kind of operation.
func baselineCase() Scenario {
	return Scenario{
		Name:     "baseline",
		Question: "One user, no fault: does the store behave like a map with versions?",
		Cells: []Cell{{
			Run:      func(r *Run) { singleUserLoad(r, "kä/6") },
			Checkers: []check.Checker{check.StartedEmpty, answeredWithoutFaults, check.Model, check.Coverage(check.Need{OK: 120, Conflicts: 5})},
		}},
	}
}

// contentionCase has several users write the same keys.
func contentionCase() Scenario {
	return Scenario{
		Name:     "contention",
		Question: "Several users write the same keys at the same moment: is anything lost?",
		Cells: []Cell{{
			Run: contended, Checkers: with(atomicCheckers(), check.Counter("counter")),
		}},
		Hints: guide.Hints{
			ByChecker: guide.ForCheckers(
				"Two requests ran concurrently. Checking the condition, assigning a version and writing must be one atomic step, under one lock. Reads need that lock, too.",
				"versions", "race", "linearizability", "counter",
			),
		},
	}
}

// killRestartCase kills the server again and again, under load.
func killRestartCase() Scenario {
	return Scenario{
		Name:     "kill-restart",
		Question: "kill -9 under load, then a restart: is every acknowledged write still there?",
		Cells: []Cell{{
			Run: killKept, Checkers: with(durableCheckers(6), check.Coverage(check.Need{OK: 150, Faults: []string{"kill -9"}})),
		}},
		Hints: guide.Hints{
			ByChecker: map[string]string{
				"linearizability": "Everything acknowledged before the kill must still be there after it, including deletes and versions.",
			},
		},
	}
}

// killCase kills the server once. The first loss is easier to see if nothing is written over it.
func killCase() Scenario {
	return Scenario{
		Name:     "kill",
		Question: killRestartCase().Question,
		Cells: []Cell{{
			Run: func(r *Run) { r.loadWithKills(4, 1, 100) }, Checkers: []check.Checker{answeredWithoutFaults, check.Durable, livenessChecker(4)},
		}},
	}
}

// lostReplyCase loses replies to writes.
func lostReplyCase() Scenario {
	return Scenario{
		Name:     "lost-reply",
		Question: "The reply to a write gets lost and the client tries again: is the write applied once?",
		Cells: []Cell{{
			Run:      loseReplies,
			Checkers: with(atomicCheckers(), check.Witness("retried"), check.Once, livenessChecker(4), check.Counter("counter"), check.Coverage(check.Need{Unknown: 1, Faults: []string{"the reply", "every reply"}})),
		}},
		Hints: guide.Hints{
			ByChecker: guide.ForCheckers(
				"The same Idempotency-Key arrived twice. The second time, repeat the first answer and change nothing.",
				"linearizability", "counter", "sessions",
			),
		},
	}
}

// lostReplyAndKillCase loses replies, and kills the server before the retry.
func lostReplyAndKillCase() Scenario {
	return Scenario{
		Name:     "lost-reply-and-kill",
		Question: "The reply is lost, the server is killed, the client tries again: is the command applied exactly once, and does it last?",
		Cells: []Cell{{
			Run:      dropAndKillKept,
			Checkers: with(durableCheckers(4), check.Witness("retried"), check.Coverage(check.Need{OK: 120, Faults: []string{"the replies to a client are lost"}})),
		}},
		Hints: guide.Hints{
			ByChecker: guide.ForCheckers(
				"The same Idempotency-Key arrived before and after the kill. Each session's last answer must be persisted, too.",
				"retried", "counter", "sessions",
			),
		},
	}
}

// clientPausedCase stops a client in the middle of a request.
func clientPausedCase() Scenario {
	return Scenario{
		Name:     "client-paused",
		Question: "One client is paused at the worst moment: do the others have to wait for it?",
		Cells: []Cell{{
			Run:      pauseAsker,
			Checkers: []check.Checker{answeredWithoutFaults, linearizable, check.Versions, check.Gap("faults", time.Second), livenessChecker(4), check.Witness("paused")},
		}},
		Hints: guide.Hints{
			ByChecker: map[string]string{
				"gap": "One slow client is blocking the others. Give each connection a thread of its own, and don't hold a lock while you read a request.",
			},
		},
	}
}

// rollingRestartCase stops a busy server gently.
func rollingRestartCase() Scenario {
	return Scenario{
		Name:     "rolling-restart",
		Question: "A busy server is asked to stop (SIGTERM) and is then restarted: does it answer every request it accepted?",
		Cells: []Cell{{
			Run: restartUnderLoad, Checkers: with(drainCheckers(), check.Durable, linearizable, check.Versions),
		}},
		Hints: guide.Hints{
			ByChecker: map[string]string{
				"linearizability": "Read your files before you listen: the very first client must see everything.",
				"drain":           "After SIGTERM, accept no new connections, finish the requests in flight, and exit.",
			},
		},
	}
}

// drainCheckers returns the checkers for a server that answers every request it has accepted.
func drainCheckers() []check.Checker {
	return []check.Checker{answeredWithoutFaults, check.Witness("drain"), check.Coverage(check.Need{OK: 100, Faults: []string{"SIGTERM"}}), restartGap, livenessChecker(4)}
}

// multiKeyCase moves money with a PUT for each key.
func multiKeyCase() Scenario {
	return Scenario{
		Name:     "multi-key",
		Question: "Money moves between two keys while others look: is the total always right?",
		Cells: []Cell{{
			Run:      func(r *Run) { r.transfers((*worker).transfer) },
			Checkers: []check.Checker{answeredWithoutFaults, check.Bank("acct-", accounts*opening, "liveness", "quiet"), check.Versions},
		}},
		Hints: guide.Hints{
			ByChecker: map[string]string{
				"bank": "A transaction is atomic: no client may see half of it. Check all conditions, write everything, and only then let the next request in.",
			},
		},
	}
}

// diskGoneCase removes the server's directory for good.
func diskGoneCase() Scenario {
	return Scenario{
		Name:     "disk-gone",
		Question: "The machine burns, and its disk with it: does every acknowledged write survive somewhere?",
		Cells: []Cell{{
			Run:      destroyDisk,
			Checkers: []check.Checker{answeredWithoutFaults, check.Durable, livenessChecker(4), check.Coverage(check.Need{OK: 120, Faults: []string{"the server is killed"}})},
		}},
	}
}

// monthsOfWritesQuestion is asked of our steps and of a reader's store, in different ways.
const monthsOfWritesQuestion = "The same few keys are written for months: does the space used stay in proportion to the data?"
