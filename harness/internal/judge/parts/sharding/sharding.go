// Package sharding answers: do a reader's groups move shards rightly, and does the reader's mover?
//
// For the groups' tests, the judge is the mover and the client. It sends one request at a time, so a
// model knows every answer (model*.go). For the mover's tests, it stands between the mover and the
// groups (relay.go). No test reads a message of Raft.
package sharding

import "zeyrho/harness/internal/judge/parts/script"

// Tests returns the tests of docs/from-scratch/shards.md, in the order of its pieces.
func Tests() []script.Test {
	return []script.Test{
		{Piece: 1, Name: "wrong-group", Run: wrongGroupRefuses, RunsAlone: true, // its start may compile the store
			Asks: "A client asks the wrong group: is it sent away?"},
		{Piece: 2, Name: "one-move", Run: oneMove,
			Asks: "A shard moves from a to b: does b have its keys, and has a stopped serving them?"},
		{Piece: 2, Name: "in-flight", Run: inFlight,
			Asks: "Writes arrive while a freeze is being committed: does each move with the shard, or get refused?"},
		{Piece: 2, Name: "shards-restart", Run: shardsRestart, PowerFails: true,
			Asks: "Groups restart in the middle of a move: do they remember what they serve?"},
		{Piece: 3, Name: "mover-repeats", Run: moverRepeats,
			Asks: "Each step arrives twice: does the second change nothing?"},
		{Piece: 3, Name: "late-mover", Run: lateMover,
			Asks: "A paused mover wakes up after later moves: are its steps harmless?"},
		{Piece: 4, Name: "there-and-back", Run: thereAndBack,
			Asks: "A shard returns to a group that never dropped it: do deleted keys stay deleted?"},
		{Piece: 5, Name: "versions-grow", Run: versionsGrow,
			Asks: "A shard moves between a busy group and an idle one: do its keys' versions keep growing?"},
		{Piece: 6, Name: "retry-follows", Run: retryFollows,
			Asks: "A reply is lost, and the shard moves before the retry: is the write applied once?"},
		{Piece: 7, Name: "bad-steps", Run: badSteps,
			Asks: "Somebody mistypes a step: is it refused, and nothing lost?"},
		{Piece: 7, Name: "shards-failover", Run: shardsFailover,
			Asks: "A node learns of some moves only from a snapshot, and then leads: does it know all about them?"},
		{Piece: 7, Name: "random-moves", Run: randomMoves,
			Asks: "Clients and a mover act at random, one at a time: is every answer right?"},
		{Piece: 7, Name: "moving-storm", Run: movingStorm, PowerFails: true,
			Asks: "Clients count while shards move and leaders lose power: is every increment applied once?"},
		{Piece: 8, Name: "moves", Run: moves,
			Asks: "Your mover is asked for one move after another: does the shard arrive each time?"},
		{Piece: 8, Name: "step-lost", Run: stepLost,
			Asks: "A step or its answer is lost: does the move end when it is asked for again?"},
		{Piece: 9, Name: "mover-dies", Run: moverDies, PowerFails: true,
			Asks: "The mover dies before or after each step: can the shard still go anywhere?"},
		{Piece: 10, Name: "mover-overtaken", Run: moverOvertaken,
			Asks: "One mover is held up, and another overtakes it: does the shard map stay true?"},
		{Piece: 10, Name: "two-movers", Run: twoMovers,
			Asks: "Several movers begin at once: does exactly one group end up with the shard?"},
	}
}

// CounterPiece is the piece from which on a key's versions keep growing when it moves.
const CounterPiece = 5
