package scenario

import (
	"slices"
	"time"

	"zeyrho/harness/internal/guide"
)

// Chapters returns what the first n chapters promise, a level for each. It also returns the failure
// that is the reason for the next chapter; after the last chapter, there is none.
func Chapters(n int) (promises []Level, next []Scenario) {
	all := chapterQuestions(n)
	n = min(n, len(all))
	switch n {
	case 4: // this failure and the next are best seen without the feature that cures them
		next = inColumn(YourServer, diskGoneCase())
	case 7:
		next = inColumn(YourNodes, halfATransferQuestion())
	case len(all):
	default:
		next = all[n].Scenarios[:1]
	}
	if n >= 5 {
		all[4].Scenarios = slices.Insert(all[4].Scenarios, 0, inColumn(YourNodes, conversationsQuestion(n))...)
	}
	return all[:n], next
}

// LastChapter is the number of the last chapter.
const LastChapter = 8

// chapterQuestions returns the promises of every chapter, as they are asked of a store that has come as far
// as chapter n.
func chapterQuestions(n int) []Level {
	replace := replaceByHand
	if n >= 7 {
		replace = replaceByElection
	}
	return []Level{
		{"a map", withoutRetries(inColumn(YourServer, helloQuestion(), withoutSlashKeys(baselineCase())))},
		{"concurrency", withoutRetries(inColumn(YourServer, contentionWithRaceQuestion()))},
		{"a server", inColumn(YourServer, retriedRequestsQuestion())},
		{"a write-ahead log", slices.Concat(durabilityQuestions(), inColumn(YourServer, lostReplyAndKillCase(), crashPointQuestion(), strayZeroQuestion()))},
		{"replication", inColumn(YourNodes, oneMapQuestion(), allDieQuestion(), leaderBurnsQuestion(replace), followerReturnsQuestion(replace), onTheDisksQuestion(replace), crashPointsQuestion(n))},
		{"catching up", inColumn(YourNodes, boundedLogQuestion(), longGoneQuestion(replace))},
		{"failover", inColumn(YourNodes,
			leaderDiesQuestion(), splitQuestion(), leaderPausedQuestion(), lostReplyAndFailoverQuestion(),
			forgottenVoteQuestion(), staleLogQuestion(), lateMessageQuestion(), figure8Question(), fiveNodesQuestion(),
		)},
		{"transactions", inColumn(YourNodes, transactionsQuestion())},
	}
}

func oneMapQuestion() Scenario {
	cell := contentionCase().Cells[0]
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

func halfATransferQuestion() Scenario {
	return Scenario{
		Name:     "half-a-transfer",
		Question: "Money moves between two keys, with a PUT for each: is the total always right?",
		Cells:    multiKeyCase().Cells,
	}
}
