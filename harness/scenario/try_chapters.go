package scenario

import (
	"slices"
	"time"

	"zeyrho/harness/internal/yours/guide"
)

// Chapters returns what the first n chapters promise, a level for each. It also returns the failure
// that is the reason for the next chapter; after the last chapter, there is none.
func Chapters(n int) (promises []Level, next []Scenario) {
	all := chapters(n)
	n = min(n, len(all))
	switch n {
	case 4: // this failure and the next are best seen without the feature that cures them
		next = on(YourServer, diskGone())
	case 7:
		next = on(YourNodes, halfATransfer())
	case len(all):
	default:
		next = all[n].Scenarios[:1]
	}
	if n >= 5 {
		all[4].Scenarios = slices.Insert(all[4].Scenarios, 0, on(YourNodes, conversations(n))...)
	}
	return all[:n], next
}

// LastChapter is the number of the last chapter.
const LastChapter = 8

// chapters returns the promises of every chapter, as they are asked of a store that has come as far
// as chapter n.
func chapters(n int) []Level {
	replace := replaceByHand
	if n >= 7 {
		replace = replaceByElection
	}
	return []Level{
		{"a map", withoutRetries(on(YourServer, hello(), withoutSlashKeys(baseline())))},
		{"concurrency", withoutRetries(on(YourServer, contentionWithRace()))},
		{"a server", on(YourServer, retriedRequests())},
		{"a write-ahead log", slices.Concat(durability(), on(YourServer, from(lostReplyAndKill(), "04")))},
		{"replication", on(YourNodes, oneMap(), allDie(), leaderBurns(replace), followerReturns(replace), onTheDisks(replace))},
		{"catching up", on(YourNodes, boundedLog(), longGone(replace))},
		{"failover", on(YourNodes,
			leaderDies(), split(), leaderPaused(), lostReplyAndFailover(),
			forgottenVote(), staleLog(), lateMessage(), figure8(), fiveNodes(),
		)},
		{"transactions", on(YourNodes, transactions())},
	}
}

func oneMap() Scenario {
	cell := from(contention(), "03").Cells[0]
	cell.Run = func(r *Run) {
		contended(r)
		r.readAtFollowers()
	}
	return Scenario{
		Name:     "one-map",
		Question: "Clients ask three nodes: do they all see one map?",
		Cells:    []Cell{cell},
		Hints:    guide.Hints{WrongData: "Three nodes must act as one. Only the leader serves requests; the others answer 503."},
	}
}

// readAtFollowers asks both followers for a key as soon as the leader has acknowledged a write of it.
// Clients that have found the leader would never ask them. They may refuse, but must not be behind.
func (r *Run) readAtFollowers() {
	const key, rounds = "fresh", 10
	c := r.cluster()
	c.findLeader()
	a, b := c.followers()
	r.load("followers", 1, func(w *worker) {
		for range rounds {
			w.put(key, w.value(), nil)
			r.getOnce(200*time.Millisecond, c.node(a).addr, key)
			r.getOnce(200*time.Millisecond, c.node(b).addr, key)
		}
	})
}

func halfATransfer() Scenario {
	return Scenario{
		Name:     "half-a-transfer",
		Question: "Money moves between two keys, with a PUT for each: is the total always right?",
		Cells:    from(multiKey(), "03").Cells,
	}
}
