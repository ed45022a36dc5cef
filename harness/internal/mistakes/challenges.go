package mistakes

import (
	"cmp"
	"embed"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"zeyrho/harness/internal/judge/challenge"
)

//go:embed testdata/*.go
var newFiles embed.FS

// answers holds, for each challenge, the changes that go with its file in testdata. They are changes to stage 08,
// or to the part that the challenge needs.
var answers = map[string][]Change{
	challenge.PreVote: {
		{File: "main.go", Old: "\tgo n.runElectionTimer()", New: "handle(\"PreVote\", n.PreVote)\n\tgo n.runElectionTimer()"},
		{File: "node.go", Old: "\tpeers []*Peer", New: "\tpeers []*Peer\nleaderSeen time.Time"},
		{File: "election.go", Old: "has lost\n", New: "has lost\nn.leaderSeen = time.Now()\n"},
		{File: "election.go", Old: "leader {\n\t\t\tn.resetElectionTimer()", New: "leader {\nn.resetElectionTimer()\nn.checkQuorum()"},
		{File: "election.go", Old: "\t\t\tn.becomeCandidate()", New: "n.askForPreVotes()"},
		{File: "election.go", Old: "p.matchIndex = 0", New: "p.answered = time.Now()\np.matchIndex = 0"},
		{File: "replication.go", Old: "type Peer struct {", New: "type Peer struct {\nanswered time.Time"},
		{File: "replication.go", Old: "n.observe(reply.Term)", New: "n.observe(reply.Term)\nif ok {\np.answered = time.Now()\n}"},
	},
	challenge.Reads: {
		{File: "node.go", Old: "\tpeers []*Peer", New: "\tpeers []*Peer\nreads int"},
		{File: "node.go", Old: "select {", New: "if cmd.Op == \"get\" || cmd.Op == \"list\" {\nreturn n.read(cmd)\n}\nselect {"},
		{File: "election.go", Old: "\tn.role = leader", New: "n.role = leader\ndefer n.advanceCommitIndex()\n" + appendNoOp},
		{File: "replication.go", Old: "type Peer struct {", New: "type Peer struct {\nconfirmed int"},
		{File: "replication.go", Old: "term := n.currentTerm", New: "term, reads := n.currentTerm, n.reads"},
		{File: "replication.go", Old: "n.observe(reply.Term)", New: "n.observe(reply.Term)\nif ok && n.currentTerm == term {\np.confirmed = max(p.confirmed, reads)\n}"},
	},
	challenge.GroupCommit: {
		{File: "main.go", Old: "\tgo n.runElectionTimer()", New: "go n.appendInGroups()\n\tgo n.runElectionTimer()"},
		{File: "node.go", Old: "n.propose(cmd)", New: "enqueue(cmd)"},
	},
	challenge.TwoPhaseCommit: edits(
		"main.go", `handle("Step", n.Step)`, "OLD\nhandle(\"Part\", n.Part)",
		"store.go", "type Store struct {", "OLD\nPrepared map[string]Txn\nOutcomes map[string]string",
		"store.go", "&Store{", "OLDPrepared: map[string]Txn{}, Outcomes: map[string]string{}, ",
		"store.go", "\tswitch cmd.Op {", "if s.meetsLock(cmd) {\nreturn Result{Status: Locked}\n}\nOLD\ncase \"part\":\nreturn s.part(cmd.Value)",
		"session.go", "result.Status != WrongGroup", "OLD && result.Status != Locked",
		"step.go", "\tresult := Result{Status: OK}", "if args.Do == \"freeze\" && s.locksPrefix(args.Shard) {\nreturn Result{Status: Locked}\n}\nOLD",
	),
}

const appendNoOp = "defer n.log.Append(Entry{Index: n.log.Last().Index + 1, Term: n.currentTerm})"

// Shortcuts lists, for each challenge of one group, the wrong answers. Each is a change to our answer.
// The other challenges have Tables.
var Shortcuts = map[string][]Change{
	challenge.PreVote: {
		{"the term is raised without asking", 8, "election.go", "n.askForPreVotes()", "n.becomeCandidate()", "returning-node", "when n"},
		{"a follower of a live leader says yes", 8, "pre-vote.go", " || time.Since(n.leaderSeen) < electionTimeout", "", "returning-node", "still heard its heartbeats"},
		{"the leader never steps down", 8, "election.go", "n.checkQuorum()", "", "lonely-leader", "503"},
		{"whoever has had a leader says no", 8, "pre-vote.go", "time.Since(n.leaderSeen) < electionTimeout", "!n.leaderSeen.IsZero()", "leader-dies", "✗ leader-dies"},
		{"the term in a refusal is ignored", 8, "pre-vote.go", "Reply{Term: n.currentTerm, Success:", "Reply{Term: min(n.currentTerm, args.Term-1), Success:", "two-survivors", "its term is behind"},
	},
	challenge.Reads: {
		{"the leader reads its own map", 8, "reads.go", "n.confirmed(mine)", "mine > 0", "split", "may not know it"},
		{"a new leader reads before its first commit", 8, "reads.go", "n.log.At(n.commitIndex).Term == term", "true", "first-read", "does not know which"},
		{"a new leader waits for a write", 8, "election.go", appendNoOp, "", "first-read", "no node answers a read"},
		{"an old reply confirms", 8, "replication.go", "max(p.confirmed, reads)", "max(n.reads, reads)", "old-reply", "left after the read arrived"},
	},
	challenge.GroupCommit: {
		{"the leader answers before its sync", 8, "group-commit.go", "n.log.Append(entries...)",
			"n.log.file.Write(toJSON(entries...))\nn.log.entries = append(n.log.entries, entries...)\ngo n.log.file.Sync()", "sync-first", "✗ sync-first"},
		{"a follower answers before its sync", 8, "replication.go", "n.log.Append(args.Entries[i:]...)",
			"n.log.file.Write(toJSON(args.Entries[i:]...))\nn.log.entries = append(n.log.entries, args.Entries[i:]...)\ngo n.log.file.Sync()", "sync-first", "✗ sync-first"},
		{"the leader waits for a batch", 8, "node.go", "select {", "time.Sleep(30 * time.Millisecond)\nselect {", "lone-client", "Do not wait"},
	},
}

// WriteAnswer makes dir a reader's folder that holds our answer to a challenge, with further changes
// if there are any. root is the root of the repository.
func WriteAnswer(root, dir, name string, further ...Change) error {
	if err := writeSolution(root, dir, cmp.Or(challenge.Needs(name), "08")); err != nil {
		return err
	}
	if err := addAnswer(dir, name); err != nil {
		return err
	}
	return apply(dir, further)
}

// addAnswer adds our answer to a challenge to the store in dir.
func addAnswer(dir, name string) error {
	added, err := newFiles.ReadFile("testdata/" + name + ".go")
	if err != nil {
		return err
	}
	if err := os.WriteFile(filepath.Join(dir, name+".go"), added, 0o644); err != nil {
		return err
	}
	return apply(dir, answers[name])
}

// WriteStage08 makes dir a reader's folder that holds stage 08, with changes if there are any.
func WriteStage08(root, dir string, changes ...Change) error {
	return writeSolution(root, dir, "08", changes...)
}

// writeSolution is WriteStage08 for any folder in solutions/from-scratch.
func writeSolution(root, dir, folder string, changes ...Change) error {
	if err := os.CopyFS(dir, os.DirFS(filepath.Join(root, "solutions", "from-scratch", folder))); err != nil {
		return err
	}
	if err := os.WriteFile(filepath.Join(dir, "go.mod"), []byte("module store\n\ngo 1.26\n"), 0o644); err != nil {
		return err
	}
	return apply(dir, changes)
}

// apply makes the changes to the files in dir, in order.
func apply(dir string, changes []Change) error {
	for _, c := range changes {
		file := filepath.Join(dir, c.File)
		text, err := os.ReadFile(file)
		if err != nil {
			return err
		}
		if n := strings.Count(string(text), c.Old); n != 1 {
			return fmt.Errorf("%s has %q %d times, and not once", c.File, c.Old, n)
		}
		if err := os.WriteFile(file, []byte(strings.Replace(string(text), c.Old, c.New, 1)), 0o644); err != nil {
			return err
		}
	}
	return nil
}
