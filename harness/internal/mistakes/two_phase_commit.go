package mistakes

const twoPhaseFile = "two-phase-commit.go"

var twoPhaseCommit = Table{Bugs: twoPhaseBugs, Variants: twoPhaseVariants}

var twoPhaseBugs = []Bug{
	{"read-keys-are-not-locked", edits(twoPhaseFile, "keys = append(keys,", "if ON { held.If = nil }\nOLD"),
		"locks", `“put zed = "1"” with 204.* must be 423`, "the keys that it only reads"},
	{"a-get-ignores-locks", edits(twoPhaseFile, "locked := s.lockedKeys()", `if ON && cmd.Op == "get" { return false }; OLD`),
		"locks", `“get zoe” with "100".* must be 423`, "keep readers away"},
	{"a-list-ignores-locks", edits(twoPhaseFile, "s.locksPrefix(cmd.Key)", "!ON && OLD"),
		"locks", `“list zi…” with \[\].* must be 423`, "about to create"},
	{"a-prepare-is-not-in-the-snapshot", edits("snapshot.go", "n.commitIndex = first.Index", "if ON { clear(n.store.Prepared) }\nOLD"),
		"in-doubt", `“get zoe” with "100".* must be 423`, "in the snapshot"},
	{"an-outcome-is-not-in-the-snapshot", edits("snapshot.go", "n.commitIndex = first.Index", "if ON { clear(n.store.Outcomes) }\nOLD"),
		"in-doubt", `“abort T1” with 200.* must be 409`, "in the snapshot"},
	{"an-early-abort-is-forgotten", edits(twoPhaseFile, "delete(s.Prepared, args.ID)", `if ON && !prepared && args.Do == "abort" { return Result{Status: OK} }; OLD`),
		"first-wins", `“commit T1 .* with 200.* must be 409`, "even if the ID is new"},
	{"a-late-prepare-locks-again", edits(twoPhaseFile, "; ended", `OLD && !(ON && args.Do == "prepare")`),
		"late-copies", `“get zoe” with 423`, "nobody would release"},
	{"a-no-becomes-a-yes", edits(twoPhaseFile, `s.Outcomes[args.ID] = "abort"`, "if !ON { OLD }"),
		"late-copies", `“commit T4 .* with 200`, "a no must stay a no"},
	{"a-no-vote-becomes-a-yes", edits(twoPhaseFile, `s.Outcomes[args.ID] = "abort"`, `if !ON || args.Do == "commit" { OLD }`),
		"late-copies", `“prepare T5 .* with 200`, "a no must stay a no"},
	{"a-423-is-kept-in-the-session", edits("session.go", "result.Status != Locked", "(ON || OLD)"),
		"late-copies", `as s1/1” with 423`, "kept in the session"},
	{"a-locked-shard-moves", edits("step.go", "s.locksPrefix(args.Shard)", "!ON && OLD"),
		"lock-and-move", `“freeze z, move 2” with 200.* must be 423`, "the shard must stay"},
	{"read-keys-are-not-locked", nil, "lock-and-move", `“freeze z, move 2” with 200.* must be 423`, "only read"},
	{"a-misspelt-condition-is-skipped", edits(twoPhaseFile, "parseTxn(args.Txn); err != nil", "OLD && !(ON && json.Unmarshal(args.Txn, &txn) == nil)"),
		"bad-parts", `"iff".* with 200.* must be 400`, "misspelt condition"},
	{"only-the-leader-keeps-a-prepare", edits("replication.go", "if done, ok := n.waiting[n.commitIndex]", "if ON && n.role != leader { clear(n.store.Prepared) }\nOLD"),
		"bank", `b answered “(get zed” with "100"|commit T\d\.\d+” with 40[09])`, "until a leader lost power"},
}

var twoPhaseVariants = []Variant{
	{"readers-share-a-lock", edits(twoPhaseFile, "locked := s.lockedKeys()", `if ON && cmd.Op == "get" {
		for _, t := range s.Prepared {
			if slices.Contains(keysOf(Command{Txn: Txn{Put: t.Put, Delete: t.Delete}}), cmd.Key) { return true }
		}
		return false
	}; OLD`)},
	{"a-late-prepare-gets-200", edits(twoPhaseFile, "outcome != args.Do", `OLD && !(ON && outcome == "commit" && args.Do == "prepare")`)},
	{"a-refusal-is-repeated", edits(
		"store.go", "type Store struct {", "OLD\nRefusals map[string]int",
		"store.go", "&Store{", "OLDRefusals: map[string]int{}, ",
		twoPhaseFile, "return Result{Status: status}", "s.Refusals[args.ID] = status\nOLD",
		twoPhaseFile, "return Result{Status: Superseded}", "if status := s.Refusals[args.ID]; ON && status != 0 { return Result{Status: (status)} }\nOLD",
	)},
}
