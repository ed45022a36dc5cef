// Package sharding tests a reader's shards, their mover, and two-phase commit with its coordinator.
//
// For the groups' tests, the judge is the mover and the client. It sends one request at a time, so a
// model knows every answer (model*.go). For the mover's tests, it stands between the mover and the
// groups (relay.go). It does the same for the coordinator's tests, whose model and search are in coordinator*.go.
// No test reads a message of Raft.
//
// Every other test has three acts. Its story is fixed, so that a failure has a short trace and a hint. The seed draws
// a sequel, from all that the test's piece may demand (sequel.go). In the ending, all nodes restart, and the
// model looks again at everything that it knows (ending.go). Where the cases are few, the story enumerates them: a move
// that is held up (move_*.go), and a key that is locked (two_phase_locks.go).
package sharding

import (
	"cmp"
	"hash/crc32"
	"math/rand/v2"

	"zeyrho/harness/internal/judge/parts/testbed"
)

// The pieces of the page that widen what a test may demand.
const (
	pieceSteps    = 2  // shards move, if each step is sent once
	pieceNumbers  = 3  // steps may be repeated or late
	pieceReplace  = 4  // a shard may return to a group that has not dropped it
	pieceCounter  = 5  // a key's versions grow across a move
	pieceSessions = 6  // sessions travel
	piecePlan     = 9  // a mover may die, and an operator may choose another group
	pieceRivals   = 10 // several movers may work on one shard

	pieceTwoPhase = 100 // the challenge, which comes after all pieces
)

// test is a testbed.Test whose story is told through a model.
type test struct {
	piece      int // 0 for the challenge
	name, asks string
	story      func(*model)

	powerFails bool
	enumerates bool
}

func scripts(tests []test) (all []testbed.Test) {
	for _, t := range tests {
		all = append(all, testbed.Test{Piece: t.piece, Name: t.name, Asks: t.asks, Run: t.run, PowerFails: t.powerFails, Enumerates: t.enumerates})
	}
	return all
}

func (t test) run(s *testbed.Script) {
	seedFor(s, t.name)
	m := newModel(s, cmp.Or(t.piece, pieceTwoPhase))
	s.AtEnd(m.lookAgain)
	t.story(m)
	m.playSequel()
}

// seedFor gives a test draws of its own. All tests of a run have the same seed.
func seedFor(s *testbed.Script, test string) {
	s.Rand = rand.New(rand.NewPCG(s.Rand.Uint64(), uint64(crc32.ChecksumIEEE([]byte(test)))))
}

// Tests returns the tests of docs/from-scratch/shards.md, in the order of its pieces.
func Tests() []testbed.Test {
	return scripts([]test{
		{piece: 1, name: "wrong-group", story: wrongGroupRefuses,
			asks: "A client asks the wrong group: is it sent away?"},
		{piece: 2, name: "one-move", story: oneMove,
			asks: "A shard moves from a to b: does b have its keys, and has a stopped serving them?"},
		{piece: 2, name: "in-flight", story: inFlight,
			asks: "Writes arrive while a freeze is being committed: does each move with the shard, or get refused?"},
		{piece: 2, name: "shards-restart", story: shardsRestart, powerFails: true,
			asks: "Groups restart in the middle of a move: do they remember what they serve?"},
		{piece: 3, name: "mover-repeats", story: moverRepeats,
			asks: "Each phase arrives twice: does the second change nothing?"},
		{piece: 3, name: "late-mover", story: lateMover,
			asks: "A paused mover wakes up after later moves: are its phases harmless?"},
		{piece: 4, name: "there-and-back", story: thereAndBack,
			asks: "A shard returns to a group that never dropped it: do deleted keys stay deleted?"},
		{piece: 5, name: "versions-grow", story: versionsGrow,
			asks: "A shard moves between a busy group and an idle one: do its keys' versions keep growing?"},
		{piece: 6, name: "retry-follows", story: retryFollows,
			asks: "A reply is lost, and the shard moves before the retry: is the write applied once?"},
		{piece: 7, name: "bad-steps", story: badSteps,
			asks: "Somebody mistypes a phase: is it refused, and nothing lost?"},
		{piece: 7, name: "shards-failover", story: shardsFailover,
			asks: "Leaders change: does one that has only a snapshot know every move, and does a deposed one claim none?"},
		{piece: 7, name: "random-moves", story: randomMoves,
			asks: "Clients and a mover act at random, one at a time: is every answer right?"},
		{piece: 7, name: "moving-storm", story: movingStorm, powerFails: true,
			asks: "Clients count while shards move and leaders lose power: is every increment applied once?"},
		{piece: 8, name: "moves", story: moves,
			asks: "Your mover is asked for one move after another: does the shard arrive each time?"},
		{piece: 8, name: "step-lost", story: stepLost, enumerates: true,
			asks: "A phase or its answer is lost: does the move end when it is asked for again?"},
		{piece: 9, name: "mover-dies", story: moverDies, enumerates: true, powerFails: true,
			asks: "The mover dies before or after each phase: can the shard still go anywhere?"},
		{piece: 10, name: "mover-overtaken", story: moverOvertaken, enumerates: true,
			asks: "One mover is held up, and another overtakes it: does the shard map stay true?"},
		{piece: 10, name: "two-movers", story: twoMovers,
			asks: "Several movers begin at once: does exactly one group end up with the shard?"},
	})
}

// CounterPiece is the piece from which on a key's versions keep growing when it moves.
const CounterPiece = pieceCounter
