package mistakes

import "slices"

var membersVariants = []Variant{
	{"joint-consensus", jointConsensus},
	{"only-members-get-the-log", slices.Concat(silence, ignoresCandidates("n.role == leader || time.Since(n.leaderSeen) < electionTimeout"))},
	{"a-leader-steps-aside", edits("change.go", firstCheck,
		"if ON && !slices.Contains(next, myID) { n.role = follower; n.deadline = n.deadline.Add(electionTimeout); return NotLeader }\nOLD")},
	{"a-no-op-at-each-election", edits("election.go", "\tn.role = leader", "OLD\nif ON { defer n.advanceCommitIndex()\n"+appendNoOp+" }")},
	{"lists-count-once-applied-safely", onceApplied},
}

// jointConsensus makes any change in two entries. The first holds the old list, a 0 and the new list, and needs a
// majority of each. Once that is committed, whoever leads appends the new list alone.
var jointConsensus = edits(
	"change.go", "\treturn n.Execute(", "if ON { return n.changeJointly(args.Members) }\nOLD",
	"change.go", tooDistant, "(OLD && !ON)",
	"change.go", isUnderWay, "(OLD || slices.Contains(n.members(), 0))",
	"replication.go", "\tindex := n.log.Last().Index + 1\n", `if ON && cmd.Op == "members" && distance(n.members(), listIn(cmd)) > 0 {
		cmd.Value = toJSON(slices.Concat(n.members(), []int{0}, listIn(cmd)))
	}
	OLD`,
	"replication.go", "copies >= quorum", "either(ON, n.isEnough(n.holders(index)), OLD)",
	"node.go", nodeFields, "OLD\nvoters []int",
	"election.go", "\tn.votes = 0\n", "OLDn.voters = nil\n",
	"election.go", "\tn.votes++\n", "OLDn.voters = append(n.voters, voter)\n",
	"election.go", "n.votes == n.quorum()", "either(ON, n.isEnough(n.voters), OLD)",
	"election.go", "} else if n.role == leader {", "OLD\nif ON { n.leaveJoint() }",
	"change.go", "// isList reports", `func (n *Node) changeJointly(next []int) Result {
		result := n.Execute(Command{Op: "members", Value: toJSON(next)})
		if result.Status != OK { return result }
		for range 500 {
			n.mu.Lock()
			done := slices.Equal(n.committedMembers(), next)
			n.mu.Unlock()
			if done { return result }
			time.Sleep(tick)
		}
		return Result{Status: Unknown}
	}

	func (n *Node) leaveJoint() {
		now := n.members()
		if i := slices.Index(now, 0); i >= 0 && slices.Equal(now, n.committedMembers()) {
			n.log.Append(Entry{Index: n.log.Last().Index + 1, Term: n.currentTerm, Command: Command{Op: "members", Value: toJSON(now[i+1:])}})
			n.advanceCommitIndex()
		}
	}

	func (n *Node) holders(index int) []int {
		ids := []int{myID}
		for _, p := range n.peers { if p.matchIndex >= index { ids = append(ids, p.id) } }
		return ids
	}

	func (n *Node) isEnough(ids []int) bool {
		lead := 0
		for _, id := range slices.Concat(n.members(), []int{0}) {
			if id != 0 { lead += either(slices.Contains(ids, id), 1, -1); continue }
			if lead <= 0 { return false }
			lead = 0
		}
		return true
	}

	OLD`,
)

// feedsFunc begins a function that silence adds. It reports whether the leader sends anything to a peer.
const feedsFunc = "func (n *Node) feeds(p *Peer) bool {"

// silence makes a leader send only to members, and to the nodes on the list that it was last asked for.
var silence = edits(
	"node.go", nodeFields, "OLD\nwanted []int\nleaderSeen time.Time",
	"change.go", firstCheck, "n.wanted = next\nOLD",
	"election.go", "has lost\n", "OLDn.leaderSeen = time.Now()\n",
	"replication.go", "n.role == leader && p.matchIndex < n.log.Last().Index", "OLD && n.feeds(p)",
	"replication.go", "\targs := AppendEntriesArgs{Term:", "if !n.feeds(p) { return }\nOLD",
	"members.go", "func listIn", feedsFunc+`
		return !ON || n.isWanted(p)
	}

	func (n *Node) isWanted(p *Peer) bool { return n.isMember(p.id) || slices.Contains(n.wanted, p.id) }

	OLD`,
)

// onceApplied uses a list only once it is committed, as etcd does. That is safe while no node is more than one
// list behind its own log. So a leader waits for the last list in its log, and a restart applies the lists again.
// Like etcd's, the leader announces such a commit at once: if it is leaving, there will be no further heartbeat.
var onceApplied = edits(
	"members.go", membersFunc, `OLD
		if ON { return n.committedMembers() }
		return n.lastList()
	}

	func (n *Node) applyListsAgain() {
		saved, previous := 0, 0
		json.Unmarshal(readFile("commit"), &saved)
		for _, e := range n.log.From(n.commitIndex) { // a list in the log proves that the one before is committed
			if e.Command.Op == "members" { saved, previous = max(saved, previous), e.Index }
		}
		n.commit(saved)
	}

	func (n *Node) announceCommit() {
		for _, p := range n.peers {
			if n.role != leader || p.matchIndex < n.commitIndex { continue }
			last := n.log.At(n.commitIndex)
			go rpc(p.addr, "AppendEntries", AppendEntriesArgs{Term: n.currentTerm, PrevLogIndex: last.Index, PrevLogTerm: last.Term, LeaderCommit: last.Index}, new(Reply))
		}
	}

	func (n *Node) lastList() []int {`,
	"change.go", isUnderWay, "(OLD || ON && !slices.Equal(n.lastList(), n.members()))",
	"replication.go", "\t\tn.commitIndex++\n", "OLD"+`if ON && n.log.At(n.commitIndex).Command.Op == "members" { replaceFile("commit", toJSON(n.commitIndex)); n.announceCommit() }`+"\n",
	"node.go", "\tn.restoreVote()\n", "OLDif ON { n.applyListsAgain() }\n",
)
