package stages

import (
	"slices"
	"time"

	"zeyrho/harness/internal/cases"
	"zeyrho/harness/internal/judge/guide"
	"zeyrho/harness/internal/rig"
)

// Chapters returns what the first n chapters promise, a level for each. It also returns the failure
// that is the reason for the next chapter; after the last chapter, there is none.
func Chapters(n int) (promises []Level, next []rig.Scenario) {
	all := chapterQuestions(n)
	n = min(n, len(all))
	switch n {
	case 4: // this failure and the next are best seen without the feature that cures them
		next = inColumn(rig.YourServer, cases.DiskGoneCase())
	case 7:
		next = inColumn(rig.YourNodes, halfATransferQuestion())
	case len(all):
	default:
		next = all[n].Scenarios[:1]
	}
	if n >= 5 {
		all[4].Scenarios = slices.Insert(all[4].Scenarios, 0, inColumn(rig.YourNodes, conversationsQuestion(n))...)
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
		{"a map", withoutRetries(inColumn(rig.YourServer, helloQuestion(), withoutSlashKeys(cases.BaselineCase())))},
		{"concurrency", withoutRetries(inColumn(rig.YourServer, contentionWithRaceQuestion()))},
		{"a server", inColumn(rig.YourServer, retriedRequestsQuestion())},
		{"a write-ahead log", slices.Concat(durabilityQuestions(), inColumn(rig.YourServer, cases.LostReplyAndKillCase(), crashPointQuestion(), strayZeroQuestion()))},
		{"replication", inColumn(rig.YourNodes, oneMapQuestion(), allDieQuestion(), leaderBurnsQuestion(replace), followerReturnsQuestion(replace), onTheDisksQuestion(replace), crashPointsQuestion(n))},
		{"catching up", inColumn(rig.YourNodes, boundedLogQuestion(), longGoneQuestion(replace))},
		{"failover", inColumn(rig.YourNodes,
			leaderDiesQuestion(), splitQuestion(), leaderPausedQuestion(), lostReplyAndFailoverQuestion(),
			forgottenVoteQuestion(), staleLogQuestion(), lateMessageQuestion(), figure8Question(), fiveNodesQuestion(),
		)},
		{"transactions", inColumn(rig.YourNodes, transactionsQuestion())},
	}
}

func oneMapQuestion() rig.Scenario {
	cell := cases.ContentionCase().Cells[0]
	cell.Run = func(r *rig.Run) {
		cases.Contended(r)
		readAtFollowers(r)
	}
	return rig.Scenario{
		Name:     "one-map",
		Question: "Clients ask three nodes: do they all see one map?",
		Cells:    []rig.Cell{cell},
		Hints:    guide.Hints{WrongData: "Three nodes must act as one. Only the leader serves requests; the others answer 503."},
	}
}

// readAtFollowers asks both followers for a key as soon as the leader has acknowledged a write of it.
// Clients that have found the leader would never ask them. They may refuse, but must not be behind.
func readAtFollowers(r *rig.Run) {
	const key, rounds = "fresh", 10
	c := r.Cluster()
	findLeader(c)
	a, b := c.Followers()
	r.Load("followers", 1, func(w *rig.Worker) {
		for range rounds {
			w.Put(key, w.Value(), nil)
			r.GetOnce(200*time.Millisecond, c.Node(a).Addr, key)
			r.GetOnce(200*time.Millisecond, c.Node(b).Addr, key)
		}
	})
}

func halfATransferQuestion() rig.Scenario {
	return rig.Scenario{
		Name:     "half-a-transfer",
		Question: "Money moves between two keys, with a PUT for each: is the total always right?",
		Cells:    cases.MultiKeyCase().Cells,
	}
}
