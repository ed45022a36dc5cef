package cases

import (
	"time"

	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/workload"
)

// Case is a test that our steps and a reader's store must both pass.
type Case struct {
	Name     string
	Asks     string
	Run      func(*rig.Run)
	Checkers []check.Checker
}

// Baseline has one user try every kind of operation, on ordinary keys and on oddKey.
func Baseline(oddKey string) Case {
	return Case{
		Name:     "baseline",
		Asks:     "One client, no faults: does the store behave like a map with versions?",
		Run:      func(r *rig.Run) { r.Load("warm-up", 1, workload.AllKindsOfOps(r.Scaled(150), oddKey)) },
		Checkers: []check.Checker{check.StartedEmpty, workload.AnsweredWithoutFaults, check.Model, check.Coverage(check.Need{OK: 120, Conflicts: 5})},
	}
}

// Contention has several users write the same keys.
func Contention() Case {
	return Case{
		Name:     "contention",
		Asks:     "Several users write the same keys at the same moment: is anything lost?",
		Run:      Contended,
		Checkers: workload.With(workload.AtomicCheckers(), check.Counter("counter")),
	}
}

// Kill kills the server once. The first loss is easier to see if nothing is written over it.
func Kill() Case {
	return Case{
		Name:     "kill",
		Asks:     "kill -9 under load, then a restart: is every acknowledged write still there?",
		Run:      func(r *rig.Run) { LoadWithKills(r, 4, 1, 100) },
		Checkers: []check.Checker{workload.AnsweredWithoutFaults, check.Durable, workload.Liveness(4)},
	}
}

// KillRestart kills the server again and again, under load. restart returns the i-th of those faults; see PlainRestart.
func KillRestart(restart func(r *rig.Run, i int) rig.Fault) Case {
	return Case{
		Name:     "kill-restart",
		Asks:     "kill -9 again and again under load: is every acknowledged write still there?",
		Run:      func(r *rig.Run) { killOften(r, restart) },
		Checkers: workload.With(workload.DurableCheckers(6), check.Coverage(check.Need{OK: 150, Faults: []string{"kill -9"}})),
	}
}

// LostReply loses replies to writes.
func LostReply() Case {
	return Case{
		Name: "lost-reply",
		Asks: "The reply to a write gets lost and the client tries again: is the write applied once?",
		Run:  loseReplies,
		Checkers: workload.With(workload.AtomicCheckers(), check.Witness(cause.RetriedChecker), check.Once, workload.Liveness(4), check.Counter("counter"),
			check.Coverage(check.Need{Unknown: 1, Faults: []string{"the reply", "every reply"}})),
	}
}

// LostReplyAndKill loses replies, and kills the server before the retry.
func LostReplyAndKill() Case {
	return Case{
		Name:     "lost-reply-and-kill",
		Asks:     "The reply is lost, the server is killed, the client tries again: is the command applied exactly once, and is it durable?",
		Run:      loseRepliesAndKill,
		Checkers: workload.With(workload.DurableCheckers(4), check.Witness(cause.RetriedChecker), check.Coverage(check.Need{OK: 120, Faults: []string{"the replies to a client are lost"}})),
	}
}

// ClientPaused stops a client in the middle of a request.
func ClientPaused() Case {
	return Case{
		Name:     "client-paused",
		Asks:     "One client is paused at the worst moment: do the others have to wait for it?",
		Run:      pauseAsker,
		Checkers: []check.Checker{workload.AnsweredWithoutFaults, workload.Linearizable, check.Versions, check.Gap("faults", time.Second), workload.Liveness(4), check.Witness("paused")},
	}
}

// MultiKey moves money with a PUT for each key.
func MultiKey() Case {
	return Case{
		Name:     "multi-key",
		Asks:     "Money moves between two keys while other clients read them: is the total always right?",
		Run:      transferKeyByKey,
		Checkers: []check.Checker{workload.AnsweredWithoutFaults, check.Bank("acct-", accounts*opening, "liveness", "quiet"), check.Versions},
	}
}

// DiskGone removes the server's directory for good.
func DiskGone() Case {
	return Case{
		Name:     "disk-gone",
		Asks:     "The machine and its disk are destroyed: does every acknowledged write survive somewhere?",
		Run:      destroyDisk,
		Checkers: []check.Checker{workload.AnsweredWithoutFaults, check.Durable, workload.Liveness(4), check.Coverage(check.Need{OK: 120, Faults: []string{"the server is killed"}})},
	}
}

// MonthsOfWritesAsks is asked of our steps and of a reader's store, in different ways.
const MonthsOfWritesAsks = "The same few keys are written for months: does disk usage stay proportional to the live data?"
