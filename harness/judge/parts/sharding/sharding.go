// Package sharding tests a reader's shards, their mover, and two-phase commit with its coordinator.
//
// For the groups' tests, the judge is the mover and the client. It sends one request at a time, so a
// model knows every answer (model*.go). For the mover's tests, it stands between the mover and the
// groups (relay.go). It does the same for the coordinator's tests, whose model and search are in coordinator*.go.
// No test reads a message of Raft.
//
// Every other test has three acts. Its plot is fixed, so that a failure has a short trace and a hint. The seed draws
// a sequel, from all that the test's task may demand (sequel.go). In the ending, all nodes restart, and the
// model looks again at everything that it knows (ending.go). Where the cases are few, the plot enumerates them: a move
// that is held up (move_*.go), and a key that is locked (two_phase_locks.go).
package sharding

import (
	"cmp"
	"hash/crc32"
	"math/rand/v2"

	"zeyrho/harness/judge/parts/testbed"
)

// The tasks of the page that widen what a test may demand.
const (
	taskSteps    = 2  // shards move, if each step is sent once
	taskNumbers  = 3  // steps may be repeated or late
	taskReplace  = 4  // a shard may return to a group that has not dropped it
	CounterTask  = 5  // a key's versions grow across a move
	taskSessions = 6  // sessions travel
	taskPlan     = 9  // a mover may die, and an operator may choose another group
	taskRivals   = 10 // several movers may work on one shard

	taskTwoPhase = 100 // the challenge, which comes after all tasks
)

// modelled returns test, whose plot is told through a model. A test without a task belongs to the challenge.
func modelled(plot func(*model), test testbed.Test) testbed.Test {
	test.Run = func(s *testbed.Script) {
		seedFor(s, test.Name)
		m := newModel(s, cmp.Or(test.Task, taskTwoPhase))
		s.AtEnd(m.lookAgain)
		plot(m)
		m.playSequel()
	}
	return test
}

// seedFor gives a test draws of its own. All tests of a run have the same seed.
func seedFor(s *testbed.Script, test string) {
	s.Rand = rand.New(rand.NewPCG(s.Rand.Uint64(), uint64(crc32.ChecksumIEEE([]byte(test)))))
}

// Tests returns the tests of docs/from-scratch/shards.md, in the order of its tasks.
func Tests() []testbed.Test {
	return []testbed.Test{
		modelled(wrongGroupRefuses, testbed.Test{Task: 1, Name: "wrong-group",
			Asks: "A client asks the wrong group: is it refused?"}),
		modelled(oneMove, testbed.Test{Task: 2, Name: "one-move",
			Asks: "A shard moves from a to b: does b have its keys, and has a stopped serving them?"}),
		modelled(inFlight, testbed.Test{Task: 2, Name: "in-flight",
			Asks: "Writes arrive while a freeze is being committed: does each move with the shard, or get refused?"}),
		modelled(shardsRestart, testbed.Test{Task: 2, Name: "shards-restart", PowerFails: true,
			Asks: "Groups restart in the middle of a move: do they remember what they serve?"}),
		modelled(moverRepeats, testbed.Test{Task: 3, Name: "mover-repeats",
			Asks: "Each phase arrives twice: does the second change nothing?"}),
		modelled(lateMover, testbed.Test{Task: 3, Name: "late-mover",
			Asks: "A paused mover wakes up after later moves: are its phases harmless?"}),
		modelled(thereAndBack, testbed.Test{Task: 4, Name: "there-and-back",
			Asks: "A shard returns to a group that never dropped it: do deleted keys stay deleted?"}),
		modelled(versionsGrow, testbed.Test{Task: 5, Name: "versions-grow",
			Asks: "A shard moves between a busy group and an idle one: do its keys' versions keep growing?"}),
		modelled(retryFollows, testbed.Test{Task: 6, Name: "retry-follows",
			Asks: "A reply is lost, and the shard moves before the retry: is the write applied once?"}),
		modelled(badSteps, testbed.Test{Task: 7, Name: "bad-steps",
			Asks: "Somebody mistypes a phase: is it refused, and nothing lost?"}),
		modelled(shardsFailover, testbed.Test{Task: 7, Name: "shards-failover",
			Asks: "Leaders change: does one that has only a snapshot know every move, and does a deposed one acknowledge none?"}),
		modelled(randomMoves, testbed.Test{Task: 7, Name: "random-moves",
			Asks: "Clients and a mover act at random, one at a time: is every answer right?"}),
		modelled(movingStorm, testbed.Test{Task: 7, Name: "moving-storm", PowerFails: true,
			Asks: "Clients increment counters while shards move and leaders lose power: is every increment applied once?"}),
		modelled(moves, testbed.Test{Task: 8, Name: "moves",
			Asks: "Your mover is asked for one move after another: does the shard arrive each time?"}),
		modelled(stepLost, testbed.Test{Task: 8, Name: "step-lost", Enumerates: true,
			Asks: "A phase or its answer is lost: does the move end when it is asked for again?"}),
		modelled(moverDies, testbed.Test{Task: 9, Name: "mover-dies", Enumerates: true, PowerFails: true,
			Asks: "The mover dies before or after each phase: can the shard still go anywhere?"}),
		modelled(moverOvertaken, testbed.Test{Task: 10, Name: "mover-overtaken", Enumerates: true,
			Asks: "One mover is held up, and another overtakes it: does the shard map stay correct?"}),
		modelled(twoMovers, testbed.Test{Task: 10, Name: "two-movers",
			Asks: "Several movers begin at once: does exactly one group end up with the shard?"}),
	}
}
