package main

// unnoticed is chapter 05's experiment on the small store, whose entries have no terms.
func unnoticed() strip {
	return strip{
		title:   "The small store sells one seat twice, and its logs disagree without anybody noticing",
		from:    1,
		verdict: "The leader has lost Alice's booking, and sold her seat to Bob.",
		frames: []frame{{
			caption: "n3 is being repaired. Alice's booking is on two disks of three.",
			logs: []nodeLog{
				plainLog("n1", leader, "Hamlet", "Alice"),
				plainLog("n2", "", "Hamlet", "Alice"),
				plainLog("n3", down, "Hamlet"),
			},
			answers: []answer{{"Alice", "done"}},
		}, {
			caption: "n1 burns, and n3 is promoted. n2 already has an entry 2, so it skips Bob's and reports success.",
			logs: []nodeLog{
				plainLog("n1", down, "Hamlet", "Alice"),
				plainLog("n2", "", "Hamlet", "Alice").saying("n3", "success"),
				plainLog("n3", leader, "Hamlet", "Bob"),
			},
			answers: []answer{{"Alice", "done"}, {"Bob", "done"}},
		}},
	}
}

// noTerms is a split brain in the small store.
func noTerms() strip {
	return strip{
		title:   "Without terms, two leaders each count the same follower towards their majority",
		from:    1,
		verdict: "Alice and Bob both hold the one seat, and the logs disagree.",
		frames: []frame{{
			caption: "n1 and n3 both lead. n2 stores n1's entry 2, skips n3's, and reports success to both.",
			logs: []nodeLog{
				plainLog("n1", leader, "Hamlet", "Alice"),
				plainLog("n2", "", "Hamlet", "Alice").saying("n3", "success"),
				plainLog("n3", leader, "Hamlet", "Bob"),
			},
			answers: []answer{{"Alice", "done"}, {"Bob", "done"}},
		}},
	}
}

// plainLog returns a log of committed entries without terms.
func plainLog(name, role string, contents ...string) nodeLog {
	log := nodeLog{Name: name, Role: role, Commit: len(contents)}
	for i, content := range contents {
		log.Entries = append(log.Entries, logEntry{Index: i + 1, Content: content})
	}
	return log
}

// saying returns n with a message for another node.
func (n nodeLog) saying(to, words string) nodeLog {
	n.To, n.Says = to, words
	return n
}
