// Package mistakes answers: which mistakes in a reader's store must the judge and the simulator find?
//
// Only tests use it. Package mutant generates the small slips, so a mistake belongs here only if it is
// larger than those, is in a table of the docs, or is the only test of a hint or of a rule's sentence.
package mistakes

// Change replaces a text in one file of a stage in solutions/from-scratch.
type Change struct {
	Name     string
	Stage    int
	File     string
	Old, New string

	Scenario string // the judge's test that finds it
	Hint     string // words of the hint that fits
}

// Mistakes lists the classic mistakes first, then other rules of stages 05 to 07, and last
// ten that are common in courses on Raft.
var Mistakes = []Change{
	{"no lock", 2, "node.go", "n.mu.Lock()\n\tdefer n.mu.Unlock()", "", "contention", "one lock"},
	{"nothing is sent", 5, "replication.go", "return nodes/2 + 1\n}", "return 1 + 0*nodes\n}\n\nfunc init() { peerAddrs = nil }", "leader-burns", "only when a follower has the entry"},
	{"no snapshot is sent", 6, "replication.go", "n.sendSnapshot(p)", "", "long-gone", "must send its snapshot"},
	{"the vote is not persisted", 7, "election.go", "nil, term, votedFor)", "nil, term, 0)", "forgotten-vote", "remember that it voted"},
	{"logs are compared by length", 7, "election.go", "args.LastLogTerm != last.Term", "false", "stale-log", "Compare the terms"},
	{"an earlier term is committed by counting", 7, "replication.go", " && n.log.At(index).Term == n.currentTerm", "", "figure-8", "its own term"},
	{"a late message truncates", 7, "replication.go", "for i, e := range args.Entries {", "n.log.Truncate(max(args.PrevLogIndex, n.log.First().Index) + 1)\nfor i, e := range args.Entries {", "late-message", "out of order"},

	{"the leader does not wait", 5, "replication.go", "copies >= n.quorum()", "copies >= 1", "leader-burns", "only when a quorum has acknowledged it"},
	{"the leader waits for everybody", 5, "replication.go", "nodes/2 + 1", "nodes", "leader-burns", "must not wait for every follower"},
	{"followers serve clients", 5, "node.go", "myID == 1", "true", "one-map", "Only the leader"},
	{"a follower accepts a gap", 5, "replication.go", "args.PrevLogIndex > n.log.Last().Index", "false", "rules", "✗ 05.3 a log has no gaps"},
	{"a follower appends twice", 5, "replication.go", "e.Index > n.log.Last().Index", "e.Index > 0", "leader-burns", "keep it once"},
	{"followers do not sync", 5, "wal.go", "must(l.file.Sync())", "if myID == 1 { l.file.Sync() }", "on-the-disks", "before you answer a client or another node"},
	{"a follower commits what it lacks", 5, "replication.go", "min(args.LeaderCommit, lastNew)", "args.LeaderCommit + 0*lastNew", "rules", "Commit no further"},
	{"the leader never goes back", 5, "replication.go", "p.nextIndex = max(1, p.nextIndex-step)", "_ = step", "follower-returns", "where a follower's log ends"},
	{"the leader counts what it has not sent", 7, "replication.go", "prev.Index + len(entries)", "n.log.Last().Index", "rules", "✗ 05.5 the leader counts only what it has sent"},
	{"reads skip the log", 5, "node.go", "select {", readLocally + "select {", "all-die", "answered a read without them"},

	{"the log is never cut", 6, "snapshot.go", "snapshotEvery = 100", "snapshotEvery = 1 << 30", "months-of-writes", "write a snapshot"},
	{"a snapshot lacks the sessions", 6, "store.go", "Sessions map[string]Session", "Sessions map[string]Session `json:\"-\"`", "months-of-writes", "the sessions"},
	{"a snapshot lacks the version", 6, "store.go", "Version int", "Version int `json:\"-\"`", "months-of-writes", "version counter"},
	{"an installed snapshot is not applied", 6, "snapshot.go", "\t\tn.restoreSnapshot()", "n.commitIndex = args.LastIncluded.Index", "long-gone", "both its log and its store"},
	{"compaction drops what is not committed", 6, "snapshot.go", "n.log.Replace(entries)", "n.log.Replace(entries[:1])", "rules", "✗ 06.2 cutting keeps what is not committed"},
	{"a late snapshot is installed", 6, "snapshot.go", "args.LastIncluded.Index > n.log.Last().Index", "true", "rules", "already has the snapshot's last entry"},

	{"the term is not persisted", 7, "node.go", "n.restoreVote()", "", "forgotten-vote", "must remember its term"},
	{"a shorter log gets the vote", 7, "election.go", "args.LastLogIndex >= last.Index", "true", "leader-burns", "as up to date"},
	{"a candidate needs no votes", 7, "election.go", "n.votes == n.quorum()", "n.votes == 1", "rules", "only with the votes of a quorum"},
	{"votes add up over elections", 7, "election.go", "n.votes = 0", "", "rules", "Start counting again"},
	{"a vote from an earlier term counts", 7, "election.go", "ok && reply.Success && sameElection", "reply.Success && (ok || sameElection || n.role == candidate)", "rules", "term that you asked about"},
	{"an old leader is followed", 7, "election.go", "if term < n.currentTerm {", "if false {", "stale-log", "refuse every message of an earlier term"},
	{"a later term in a reply is ignored", 7, "replication.go", "n.observe(reply.Term)", "", "rules", "holds for replies too"},
	{"a reply from an earlier term counts", 7, "replication.go", "ok && n.currentTerm == term", "ok && term >= 0", "rules", "drop the reply"},
	{"the terms of entries are not compared", 7, "wal.go", " && l.At(index).Term == term", "", "rules", "✗ 07.6 the previous entry must match in its term"},
	{"entries that conflict are kept", 7, "replication.go", "n.log.Truncate(e.Index)", "", "figure-8", "drop the entries that conflict"},
	{"a deposed leader keeps its clients", 7, "election.go", "n.persist(term, 0)\n", "n.persist(term, 0)\nif term > 0 {\nreturn\n}\n", "rules", "answers its clients Unknown"},
	{"a new leader trusts old acknowledgements", 7, "election.go", "p.matchIndex = 0", "", "rules", "every matchIndex to 0"},
	{"a node on its own waits for a reply", 7, "election.go", "n.countVote() // its own", "n.votes++", "hello", "must elect itself"},
	{"a snapshot has no term", 7, "snapshot.go", "entries[0].Command = Command{}", "entries[0] = Entry{Index: n.commitIndex}", "rules", "Keep the term when you cut"},
	{"a leader reads its own store", 7, "node.go", "select {", readLocally + "select {", "split", "may not know it"},
	{"the sessions stay with the leader", 7, "election.go", "\tn.role = leader", "n.role = leader\nclear(n.store.Sessions)", "lost-reply-and-failover", "must know the sessions"},

	{"a leader that votes goes on leading", 7, "election.go", "n.observe(args.Term)", "if args.Term > n.currentTerm { n.persist(args.Term, 0) }", "rules", "whichever message brings it"},
	{"a heartbeat does not reset the timer", 7, "election.go", "has lost\n\tn.resetElectionTimer()", "has lost", "rules", "Reset the election timer"},
	{"heartbeats skip the check of the log", 7, "replication.go", "!n.log.Has(args.PrevLogIndex, args.PrevLogTerm)", "len(args.Entries) > 0 && !n.log.Has(args.PrevLogIndex, args.PrevLogTerm)", "rules", "with or without entries"},
	{"a follower commits before that check", 7, "replication.go", "if !n.log.Has(args.PrevLogIndex,", "n.commit(min(args.LeaderCommit, args.PrevLogIndex, n.log.Last().Index))\nif !n.log.Has(args.PrevLogIndex,", "rules", "only after the logs have matched"},
	{"there is no second election", 7, "election.go", "time.Now().After(n.deadline)", "n.role == follower && time.Now().After(n.deadline)", "rules", "begins another election"},
	{"votes are asked one after another", 7, "election.go", "for _, p := range n.peers {\n\t\tgo n.sendRequestVote(p, args)\n\t}", "go func() {\nfor _, p := range n.peers {\nn.sendRequestVote(p, args)\n}\n}()", "rules", "a thread of its own"},
	{"the vote is not cleared in a new term", 7, "election.go", "n.persist(term, 0)", "n.persist(term, n.votedFor)", "rules", "Clear votedFor"},
	{"a refusal counts as a vote", 7, "election.go", "reply.Success && sameElection", "reply.Term > 0 && sameElection", "rules", "only if it says Success"},
	{"LastLogTerm is the current term", 7, "election.go", "n.log.Last().Term,", "n.currentTerm,", "rules", "is not the current term"},
	{"the voter compares with its commit index", 7, "election.go", "last := n.log.Last()", "last := n.log.At(n.commitIndex)", "rules", "committed or not"},
}

const readLocally = `n.mu.Lock()
	if n.role == leader && (cmd.Op == "get" || cmd.Op == "list") && len(n.peers) > 0 {
		defer n.mu.Unlock()
		return n.store.Apply(cmd)
	}
	n.mu.Unlock()
`

// Variants are changes that are not mistakes.
var Variants = []Change{
	{Name: "a no-op entry", Stage: 7, File: "election.go", Old: "\tn.role = leader", New: `n.role = leader
		defer n.advanceCommitIndex()
		defer n.log.Append(Entry{Index: n.log.Last().Index + 1, Term: n.currentTerm})`},
	{Name: "the paper's timeouts", Stage: 7, File: "election.go", Old: "400 * time.Millisecond", New: "150 * time.Millisecond"},
	{Name: "a pre-vote", Stage: 7, File: "election.go", Old: "func (n *Node) becomeCandidate() {", New: preVote},
	{Name: "going back to the beginning at once", Stage: 7, File: "replication.go", Old: "p.nextIndex-step", New: "0*step"},
	{Name: "slow elections", Stage: 7, File: "election.go", Old: "400 * time.Millisecond", New: "time.Second"},
	{Name: "going back one entry at a time", Stage: 7, File: "replication.go", Old: "minStep + (n.log.Last().Index - prev.Index)", New: "1"},
	{Name: "slow heartbeats", Stage: 7, File: "replication.go", Old: "10 * time.Millisecond", New: "50 * time.Millisecond"},
}

// preVote asks the peers whether they are there before it takes a new term.
const preVote = `func init() {
	handle("PreVote", func(RequestVoteArgs) Reply { return Reply{Success: true} })
}

func (n *Node) becomeCandidate() {
	n.resetElectionTimer()
	if len(n.peers) == 0 {
		n.stand()
	}
	deadline, args := n.deadline, RequestVoteArgs{Term: n.currentTerm + 1, CandidateID: myID}
	for _, p := range n.peers {
		go func() {
			var reply Reply
			ok := rpc(p.addr, "PreVote", args, &reply)
			n.mu.Lock()
			defer n.mu.Unlock()
			if ok && reply.Success && n.deadline == deadline {
				n.stand()
			}
		}()
	}
}

func (n *Node) stand() {`
