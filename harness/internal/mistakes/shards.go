package mistakes

import "slices"

var shards = Table{Bugs: slices.Concat(groupBugs, believingTheMap(moverBugs)), Variants: shardsVariants}

// believesTheMap takes out the mover's last check, which the judge does not demand.
var believesTheMap = edits("mover.go", "return confirm(args)", "if ON { return Result{Status: OK} }\nOLD")

// believingTheMap returns bugs without that check, which would turn their wrong answers into a 500.
func believingTheMap(bugs []Bug) []Bug {
	bugs = slices.Clone(bugs)
	for i := range bugs {
		bugs[i].Edits = slices.Concat(bugs[i].Edits, believesTheMap)
	}
	return bugs
}

// refusal is the part of Apply that refuses other groups' keys, for an edit that wants it elsewhere.
const refusal = "for _, k := range keysOf(cmd) { if ON && !s.serves(shardOf(k)) { return Result{Status: WrongGroup} } }\n"

var groupBugs = []Bug{
	{"a-prefix-is-not-checked", edits("shard.go", `cmd.Key != ""`, `OLD && !(ON && cmd.Op == "list")`),
		"wrong-group", `b answered “list t…” with \[\], but shard t is at a`, "its prefix"},
	{"a-condition-is-not-checked", edits("shard.go", "keys := slices.Clone(", "if ON { cmd.Txn.If = nil }\nOLD"),
		"one-move", `a answered “txn \{if tomx is absent\}” with 200.*, but shard t is frozen`, "those that it only reads"},
	{"a-shard-is-a-byte", edits("shard.go", "return key[:size]", "if ON { size = min(size, 1) }\nOLD"),
		"one-move", `a answered “get über” .*, but shard ü is at b`, "a whole Unicode code point"},
	{"keys-are-checked-on-arrival", edits(
		"store.go", "if !s.serves(shardOf(key))", "OLD && !ON",
		"node.go", "\tselect {", "n.mu.Lock()\nrefused := func(s *Store) Result {\n"+refusal+"return Result{} }(n.store)\nleads := n.role == leader\nn.mu.Unlock()\nif leads && refused.Status != 0 { return refused }\nOLD"),
		"in-flight", `b answered “get .\d” with 404, but its last acknowledged write`, "when a write is applied"},
	{"steps-are-not-in-the-snapshot", edits("snapshot.go", "n.commitIndex = first.Index", "if ON { clear(n.store.Steps) }\nOLD"),
		"shards-restart", `a answered “get tom” .*, but shard t is at b`, "belongs in the snapshot"},
	{"a-second-install-overwrites", edits("step.go", `"install" && !repeated`, `"install" && (ON || !repeated)`),
		"mover-repeats", `b answered “get tom” .*, but its last acknowledged write`, "since the first install"},
	{"a-second-freeze-is-empty", edits("step.go", "result.Value = s.pack(args.Step)", "if !ON || !repeated { OLD }"),
		"mover-repeats", `b answered “install t, move 1” with 400`, "the keys again"},
	{"a-late-freeze-is-obeyed", edits("step.go", "switch step.Do {", `if ON && step.Do == "freeze" { return s.serves(step.Shard) }; OLD`),
		"late-mover", `a answered “get tom” with 421, but shard t is at a`, "The freeze of move 1 came after a later step"},
	{"a-late-install-is-obeyed", edits("step.go", "switch step.Do {", `if ON && step.Do == "install" { return !s.serves(step.Shard) }; OLD`),
		"late-mover", `b answered “get tom” .*, but shard t is frozen`, "The install of move 1 came after a later step"},
	{"a-late-drop-is-obeyed", edits("step.go", "step.Move == last.Move", "(ON || OLD)"),
		"late-mover", `a answered “get tom” .*, but shard t is frozen`, "A drop is due only"},
	{"an-install-merges", edits("parcel.go", "s.drop(args.Shard)", "if !ON { OLD }"),
		"there-and-back", `a answered “get tom” .*, but there is no such key`, "must replace that copy"},
	{"the-counter-stays-behind", edits("parcel.go", "parcel.Label = freeze", "if ON { parcel.Version = 0 }\nOLD"),
		"versions-grow", `b gave tom version \d+, but that key has already had`, "must travel with the shard"},
	{"the-counter-comes-from-the-keys", edits("parcel.go", "parcel.Label = freeze",
		"if ON { parcel.Version = 0; for _, i := range parcel.Items { parcel.Version = max(parcel.Version, i.Version) } }\nOLD"),
		"versions-grow", `b gave uma version \d+, but that key has already had`, "A deleted key has had versions too"},
	{"the-counter-goes-back", edits("parcel.go", "maps.Copy(", "if ON { s.Version = 0 }\nOLD"),
		"versions-grow", `b gave tom version \d+, but that key has already had`, "must never go back"},
	{"sessions-stay-behind", edits("parcel.go", "parcel.Label = freeze", "if ON { parcel.Sessions = nil }\nOLD"),
		"retry-follows", `b answered a retry of “put tom .* with 412, but the first answer was 204`, "must travel with the shard"},
	{"sessions-are-overwritten", edits("parcel.go", "theirs.Seq > s.Sessions[name].Seq", "ON || OLD"),
		"retry-follows", `b answered a retry of “put tim `, "an older write of a session"},
	{"a-421-is-kept-in-the-session", edits("session.go", "result.Status != WrongGroup", "ON || OLD"),
		"retry-follows", `b answered “put wes .* with 421, but shard w is at b`, "must not be kept in the session"},
	{"any-parcel-will-do", edits("parcel.go", "parcel.Label != ", "(!ON || parcel.Items == nil) && OLD"),
		"bad-steps", `with the parcel of shard u” with 200`, "Label each parcel"},
	{"an-installed-snapshot-keeps-the-old-steps", edits("snapshot.go", "\t\tn.restoreSnapshot()", "old := n.store.Steps\nOLD\nif ON { n.store.Steps = old }"),
		"shards-failover", `b answered “get tom” with 421, but shard t is at b`, "only a snapshot of those moves"},
	{"a-second-install-overwrites", nil, "random-moves", `, but (its last acknowledged write|there is no such key|the shard holds)`, ""},
	{"sessions-stay-behind", nil, "moving-storm", `A retry of “put .* was answered with 412, but the first answer was 204`, ""},
}

var moverBugs = []Bug{
	{"a-restart-forgets-the-plans", edits(
		"mover.go", `"get", Key: args.Shard`, `OLD + either(ON, os.Getenv("PORT")+string(toJSON(os.Getpid())), "")`,
		"mover.go", `"put", Key: args.Shard`, `OLD + either(ON, os.Getenv("PORT")+string(toJSON(os.Getpid())), "")`),
		"moves", `a answered “get tom” with 421, but shard t is at a`, "After a restart"},
	{"a-plan-is-never-done", edits("mover.go", "plan.Done = true", "plan.Done = !ON"),
		"moves", `more than 500 steps for one move`, ""},
	{"a-plan-names-no-real-group", edits("mover.go", "nodesOf(args.To) == nil", "!ON && OLD"),
		"moves", `No node of map gave a definite answer to .*"To":"d"`, "refused before it begins"},
	{"silence-is-taken-for-a-yes", edits("mover.go", "return result.Status == OK", "OLD || ON"),
		"step-lost", `a answered “get tom” .*, but shard t is at b`, "Only 200 and 409 settle a step"},
	{"a-409-is-taken-for-a-failure", edits("mover.go", "result.Status == Superseded", "!ON && OLD"),
		"step-lost", `No node of map gave a definite answer to “move y to b”`, "It is not a failure"},
	{"the-drop-comes-before-the-install", edits("mover.go", "result = ask(plan.To,", "if ON { ask(plan.From, Step{\"drop\", shard, plan.Move}, nil) }\nOLD"),
		"step-lost", `b answered “get vic” with 421, but shard v is at b`, "the source has the only copy"},
	{"the-plan-is-written-afterwards", edits("mover.go", "To: args.To}", "OLD\nif plan.Done = ON; ON && !carryOut(args.Shard, plan) { return Result{Status: Unknown} }"),
		"mover-dies", `a answered “get oli” with 421, but shard o is at a`, "Write the plan down before its first step"},
	{"an-open-plan-is-replaced", edits("mover.go", "case !plan.Done", "OLD && !(ON && plan.To != args.To)"),
		"mover-dies", `answered “get \w+” .*, but shard . is at `, "Finish the plan"},
	{"a-plan-is-simply-put", edits("mover.go", "&read.Version", "either(ON, nil, OLD)"),
		"mover-overtaken", `answered “get \w+” .*, but shard . is at `, "only if nobody else has"},
	{"a-plan-is-simply-put-and-carried-out", edits("mover.go", "// If another mover was faster",
		"if ON && !plan.Done { n.Execute(Command{Op: \"put\", Key: args.Shard, Value: toJSON(plan)}); carryOut(args.Shard, plan); continue }\nOLD"),
		"two-movers", `Both . and . have installed move \d`, "each wrote a plan"},
}

var shardsVariants = []Variant{
	{"the-map-is-believed", believesTheMap},
	{"421-before-the-session", edits("session.go", "last, known :=", refusal+"OLD")},
	{"sessions-per-shard", edits(
		"session.go", "last, known :=", `if ON && group != "" {
			first := ""
			for _, key := range keysOf(cmd) { first = max(first, key) }
			cmd.Session = shardOf(first) + cmd.Session
			s.Sessions[cmd.Session] = s.Sessions[cmd.Session]
		}
		OLD`,
		"parcel.go", "parcel.Sessions = s.Sessions", `OLD
		if ON {
			parcel.Sessions = maps.Clone(s.Sessions)
			maps.DeleteFunc(parcel.Sessions, func(name string, _ Session) bool { return shardOf(name) != freeze.Shard })
		}`)},
	{"200-for-a-late-step", edits("step.go", "return Result{Status: Superseded}", `last := s.Steps[args.Shard]
		if ON && (args.Move < last.Move || args.Move == last.Move && args.Do == "freeze" && last.Do == "drop") { return Result{Status: OK} }
		OLD`)},
	{"one-move-at-a-time", edits(
		"node.go", "type Node struct {", "OLD\nmoving sync.Mutex",
		"mover.go", "\tfor {", "if ON { n.moving.Lock(); defer n.moving.Unlock() }\nOLD")},
	{"plans-are-finished-in-the-background", edits(
		"main.go", "\tserve(", "if ON && os.Getenv(\"ROUTES\") != \"\" { go n.finishPlans() }\nOLD",
		"mover.go", `"strings"`, "OLD\n\"time\"",
		"mover.go", "// carryOut sends", `func (n *Node) finishPlans() {
			for range time.Tick(20 * time.Millisecond) {
				for _, item := range n.Execute(Command{Op: "list"}).Items {
					var open Plan
					if json.Unmarshal(item.Value, &open) == nil && !open.Done && carryOut(item.Key, open) {
						open.Done = true
						n.Execute(Command{Op: "put", Key: item.Key, Value: toJSON(open), IfVersion: &item.Version})
					}
				}
			}
		}

		OLD`)},
	{"421-for-a-list-without-a-prefix", edits("store.go", "var items []Item", "if ON && group != \"\" && cmd.Key == \"\" { return Result{Status: WrongGroup} }\nOLD")},
}
