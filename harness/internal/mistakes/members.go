package mistakes

import "slices"

var members = Table{Bugs: slices.Concat(listBugs, changeBugs), Variants: membersVariants}

// ignoresCandidates makes a node ignore a request for its vote if a condition holds.
func ignoresCandidates(when string) []Change {
	return edits("election.go", "\tn.observe(args.Term)\n", "if ON && ("+when+") { return Reply{Term: n.currentTerm} }\nOLD")
}

// readsItsOwnStore makes a node answer a get by itself if a condition holds.
func readsItsOwnStore(when string) []Change {
	return edits("node.go", "\tselect {", `if ON && cmd.Op == "get" { n.mu.Lock()
		if `+when+` { defer n.mu.Unlock(); return n.store.Apply(cmd) }
		n.mu.Unlock() }
		OLD`)
}

// The texts that several edits look for.
const (
	membersFunc  = "func (n *Node) members() []int {"
	nodeFields   = "\tpeers []*Peer"
	peerCounts   = "slices.Contains(members, p.id)"
	quorumSize   = "return len(n.members())/2 + 1"
	tooDistant   = "distance(n.members(), next) > 1"
	isUnderWay   = "!slices.Equal(n.members(), n.committedMembers())"
	firstCheck   = "\t// An earlier leader may have begun"
	leaderAppend = "\tn.waiting[index] = done\n"
)

// The sentences that several tests share.
const (
	soldTwice  = "The seat was sold twice"
	noMajority = "who are no majority of the members"
	noWrite    = "but has acknowledged no write"
	stopped    = "since that change they acknowledge no write"
)

// listBugs are those of pieces 1 and 2.
var listBugs = []Bug{
	{"spare-disks-count", edits("replication.go", peerCounts, "(ON || OLD)"),
		"spare-disks", soldTwice, "the disks of spare machines"},
	{"a-read-is-not-confirmed", readsItsOwnStore("n.role == leader"),
		"spare-disks", `cut off from a majority of the members, and answered “get tom”`, "Spare machines confirm nothing"},
	{"spare-votes-count", edits("election.go", "if !n.isMember(voter)", "OLD && !ON"),
		"spare-votes", `“get tom” was answered with 404`, "Only members count, in an election"},
	{"the-list-is-not-applied", edits("store.go", "s.Members = listIn(cmd)", "if !ON { OLD }"),
		"replace-one", `The change from \[1,2,3,4\] to .* was answered with 400`, ""},
	{"a-spare-cannot-depose-the-leader", edits("replication.go", "n.observe(reply.Term)", "if !ON || n.isMember(p.id) { OLD }"),
		"spare-ahead", "was asked for again and again", "A later term counts from any node"},
	{"the-quorum-never-changes", edits("replication.go", quorumSize, "if ON { return len(firstMembers)/2 + 1 }\nOLD"),
		"new-quorum", noMajority, "Of four, that is three"},
	{"a-removed-disk-counts", edits("replication.go", peerCounts, "(OLD || ON && slices.Contains(firstMembers, p.id))"),
		"new-quorum", noMajority, "has been removed must not count"},
	{"the-quorum-is-of-all-machines", edits("replication.go", quorumSize, "if ON { return len(n.machines())/2 + 1 }\nOLD"),
		"new-quorum", noWrite, "not of all machines"},
	{"a-list-counts-once-applied", edits("members.go", membersFunc, "OLD\nif ON { return n.committedMembers() }"),
		"members-restart", noMajority, "the last list in its log"},
	{"the-list-is-not-in-the-snapshot", edits("snapshot.go", "n.commitIndex = first.Index", "if ON { n.store.Members = nil }\nOLD"),
		"members-restart", noMajority, "must go into the snapshot"},
	{"an-installed-snapshot-keeps-the-old-list", edits("snapshot.go", "\t\tn.restoreSnapshot()", "old := n.store.Members\nOLD\nif ON { n.store.Members = old }"),
		"list-in-snapshot", noWrite, "Installing a snapshot must replace the list"},
	{"a-list-outlives-its-entry", edits(
		"node.go", nodeFields, "OLD\nappended []int",
		"members.go", membersFunc, "OLD\nif ON && n.appended != nil { return n.appended }",
		"replication.go", leaderAppend, "OLD"+`if cmd.Op == "members" { n.appended = listIn(cmd) }`+"\n",
		"replication.go", "\t\t\tbreak\n", `for _, e := range args.Entries[i:] { if e.Command.Op == "members" { n.appended = listIn(e.Command) } }`+"\nOLD"),
		"change-undone", noWrite, "the list before it counts again"},
	{"a-change-that-was-cut-is-under-way", edits(
		"node.go", nodeFields, "OLD\nchanging bool",
		"change.go", isUnderWay, "(OLD || ON && n.changing)",
		"replication.go", leaderAppend, "OLD"+`n.changing = n.changing || cmd.Op == "members"`+"\n",
		"replication.go", "\t\tn.commitIndex++\n", "OLD"+`n.changing = n.changing && n.log.At(n.commitIndex).Command.Op != "members"`+"\n"),
		"change-undone", "was asked for again and again", "must not hold up the next"},
	{"a-retry-gets-200-at-once", edits("change.go", "\treturn n.Execute(", `n.mu.Lock()
		isRetry := ON && n.role == leader && distance(args.Members, n.members()) == 0
		n.mu.Unlock()
		if isRetry { return Result{Status: OK} }
		OLD`),
		"change-undone", "answered it with 200", "since the first request"},
	{"a-list-outlives-its-entry", nil,
		"undone-by-snapshot", noWrite, "also replaces every list"},
	{"a-snapshot-holds-the-latest-list", edits("snapshot.go", "\tentries[0].Command = Command{}", "if ON { n.store.Members = n.members() }\nOLD"),
		"undone-after-snapshot", noWrite, "that counted at its last entry"},
	{"a-stranger-gets-no-vote", ignoresCandidates("!n.isMember(args.CandidateID)"),
		"stranger-asks", noWrite, "a candidate that is not on that list"},
	{"only-members-vote", ignoresCandidates("!n.isMember(myID)"),
		"newcomer-votes", noWrite, "whether or not it is on its own list"},
	{"a-machine-may-be-named-twice", edits("change.go", "\tknown := 0\n", "if ON { ids = slices.Compact(slices.Clone(ids)) }\nOLD"),
		"bad-lists", `\[1,2,2\].* with 200. The answer must be 400`, ""},
	{"the-same-list-is-refused", edits("change.go", tooDistant, "(OLD || ON && distance(next, n.members()) == 0)"),
		"bad-lists", `The change from \[1,2,3\] to \[1,2,3\] was answered with 400`, "the list that already holds"},
}

// changeBugs are those of pieces 3 to 6.
var changeBugs = []Bug{
	{"any-change-is-made-at-once", edits("change.go", tooDistant, "(OLD && !ON)"),
		"two-at-once", soldTwice, "Add one node at a time"},
	{"a-swap-is-one-change", edits("change.go", tooDistant, "(OLD && !(ON && len(next) == len(n.members())))"),
		"two-at-once", soldTwice, "Swapping one node for another"},
	{"two-nodes-are-removed-at-once", edits("change.go", tooDistant, "(OLD && !(ON && len(next) < len(n.members())))"),
		"two-at-once", soldTwice, "removing nodes, too"},
	{"the-next-change-does-not-wait", edits("change.go", isUnderWay, "(OLD && !ON)"),
		"one-at-a-time", soldTwice, "until the one before is committed"},
	{"a-newcomer-need-not-be-ready", edits("change.go", "else if !n.isMember(id)", "OLD && !ON"),
		"no-show", stopped, "only when it has caught up"},
	{"a-machine-stays-ready", edits("change.go", "time.Since(p.caughtUp) < electionTimeout", "(OLD || ON && !p.caughtUp.IsZero())"),
		"no-show", stopped, "must have answered lately"},
	{"any-reply-makes-a-machine-ready", edits("change.go", "p.matchIndex >= leaderCommit", "ON || OLD"),
		"slow-newcomer", stopped, "may still lack the log"},
	{"no-quorum-need-be-ready", edits("change.go", "ready > len(next)/2", "ON || OLD"),
		"wrong-node", stopped, "no majority that is running"},
	{"a-leaving-leader-counts-itself", edits("replication.go", "slices.Contains(members, myID)", "ON || OLD"),
		"leader-leaves", "answered 200, but of the members", "must not count its own disk"},
	{"a-leaving-node-does-not-stand", edits("members.go", "func (n *Node) isOutside() bool {", "OLD\nif ON { return !n.isMember(myID) }"),
		"half-removed", noWrite, "until its removal is committed"},
	{"a-leaving-candidate-counts-itself", edits("election.go", "if !n.isMember(voter)", "OLD && !(ON && voter == myID)"),
		"own-vote", "who are a majority neither of", "a candidate's own vote"},
	{"a-removed-node-is-not-told", edits("members.go", feedsFunc, "OLD\nif ON { return n.isWanted(p) }"),
		"removed-returns", "leaders in a row have each lasted less than", "Go on sending it the log"},
	{"a-lone-member-waits-for-a-vote", edits("election.go", "\tn.countVote(myID)", "if ON && n.isMember(myID) { n.votes++; return }\nOLD"),
		"down-to-one", noWrite, "One member is a quorum by itself"},
	{"a-removed-leader-goes-on", edits("election.go", "if n.isOutside()", "OLD && !(ON && n.role == leader)"),
		"down-to-one", noWrite, "must step down"},
	{"the-bug-of-2015", edits("change.go", "n.log.At(n.commitIndex).Term != n.currentTerm", "OLD && !ON"),
		"own-term", soldTwice, "an entry of its own term"},
	{"a-list-counts-once-applied", nil,
		"replace-all", noMajority, "gone back to an earlier list"},
	{"an-idle-leader-appends-nothing", edits("change.go", `go n.propose(Command{Op: "noop"})`, "if !ON { OLD }"),
		"replace-all", "was asked for again and again", "must append an entry by itself"},
	{"a-learner-answers-reads", readsItsOwnStore("n.isOutside()"),
		"churn", `answered “get count” with .*, but \d+ had been acknowledged`, ""},
}
