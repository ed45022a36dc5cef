package main

import (
	"zeyrho/harness/internal/docs/strip"
	"zeyrho/harness/internal/stories/diagram"
)

// unnoticed is chapter 05's experiment on the small store, whose entries have no terms.
func unnoticed() strip.Strip {
	return strip.Strip{
		Title:   "The small store sells one seat twice, and its logs disagree without anybody noticing",
		From:    1,
		Verdict: "The leader has lost Alice's booking, and sold her seat to Bob.",
		Frames: []strip.Frame{{
			Caption: "n3 is being repaired. Alice's booking is on two disks of three.",
			State: diagram.State{Logs: []diagram.Log{
				plainLog("n1", diagram.Leader, "Hamlet", "Alice"),
				plainLog("n2", "", "Hamlet", "Alice"),
				plainLog("n3", diagram.Down, "Hamlet"),
			}},
			Answers: []strip.Answer{{Customer: "Alice", Word: "done"}},
		}, soldTwice(diagram.Down, "n1 burns, and n3 is promoted. n2 already has an entry 2, so it skips Bob's and reports success.")},
	}
}

// noTerms is a split brain in the small store.
func noTerms() strip.Strip {
	return strip.Strip{
		Title:   "Without terms, two leaders each count the same follower towards their majority",
		From:    1,
		Verdict: "Alice and Bob both hold the one seat, and the logs disagree.",
		Frames:  []strip.Frame{soldTwice(diagram.Leader, "n1 and n3 both lead. n2 stores n1's entry 2, skips n3's, and reports success to both.")},
	}
}

// soldTwice is how both pictures end.
func soldTwice(roleOfN1, caption string) strip.Frame {
	return strip.Frame{
		Caption: caption,
		State: diagram.State{Logs: []diagram.Log{
			plainLog("n1", roleOfN1, "Hamlet", "Alice"),
			plainLog("n2", "", "Hamlet", "Alice"),
			plainLog("n3", diagram.Leader, "Hamlet", "Bob"),
		}, Messages: []diagram.Message{{From: "n2", To: "n3", Text: "success"}}},
		Answers: []strip.Answer{{Customer: "Alice", Word: "done"}, {Customer: "Bob", Word: "done"}},
	}
}

// plainLog returns a log of committed entries without terms.
func plainLog(name, role string, contents ...string) diagram.Log {
	log := diagram.Log{Name: name, Role: role, Commit: len(contents)}
	for i, content := range contents {
		log.Entries = append(log.Entries, diagram.Entry{Index: i + 1, Content: content})
	}
	return log
}
