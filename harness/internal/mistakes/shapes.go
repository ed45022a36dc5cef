package mistakes

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// The shapes: right stores for stage 08 that differ from ours. No test may fail them.
const (
	EventLoop  = "event-loop" // one goroutine owns all state; sub-packages, pipelining, a no-op entry, conflict hints
	Forwarding = "forwarding" // our stage, but followers pass their clients' commands on to the leader
)

// Shapes lists the shapes.
var Shapes = []string{EventLoop, Forwarding}

// forwarding holds the changes to stage 08 that go with testdata/forwarding.go.
var forwarding = []Change{
	{File: "main.go", Old: "serve(n.Execute)", New: "handle(\"Forward\", n.Execute)\nserve(n.ExecuteAnywhere)"},
	{File: "node.go", Old: "\tpeers []*Peer", New: "peers []*Peer\nleaderID int"},
	{File: "election.go", Old: "n.votes = 0", New: "n.votes, n.leaderID = 0, 0"},
	{File: "election.go", Old: "n.persist(term, 0)", New: "n.persist(term, 0)\nn.leaderID = 0"},
	{File: "replication.go", Old: "type AppendEntriesArgs struct {", New: "type AppendEntriesArgs struct {\nLeaderID int"},
	{File: "replication.go", Old: "AppendEntriesArgs{Term:", New: "AppendEntriesArgs{LeaderID: myID, Term:"},
	{File: "replication.go", Old: "AppendEntriesArgs{\n", New: "AppendEntriesArgs{\nLeaderID: myID,\n"},
	{File: "replication.go", Old: "if !n.log.Has(args.PrevLogIndex,", New: "n.leaderID = args.LeaderID\nif !n.log.Has(args.PrevLogIndex,"},
}

// WriteShape makes dir a reader's folder, a module of its own, that holds the store of one of the Shapes.
// root is the root of the repository.
func WriteShape(root, dir, shape string) error {
	switch shape {
	case EventLoop:
		return writeEventLoop(root, dir)
	case Forwarding:
		return WriteAnswer(root, dir, Forwarding, forwarding...)
	}
	return fmt.Errorf("there is no shape %q: choose from %s", shape, strings.Join(Shapes, ", "))
}

// writeEventLoop copies the packages below eventloop, and adds package main. That needs the given
// http.go to compile, so its own part is kept in testdata.
func writeEventLoop(root, dir string) error {
	here := filepath.Join(root, "harness", "internal", "mistakes")
	if err := os.CopyFS(dir, os.DirFS(filepath.Join(here, "eventloop"))); err != nil {
		return err
	}
	if err := os.Remove(filepath.Join(dir, "wal", "wal_test.go")); err != nil { // it needs modules that a reader lacks
		return err
	}
	for name, source := range map[string]string{
		"http.go": filepath.Join(root, "solutions", "from-scratch", "08", "http.go"),
		"main.go": filepath.Join(here, "testdata", "event-loop.go"),
	} {
		text, err := os.ReadFile(source)
		if err != nil {
			return err
		}
		if err := os.WriteFile(filepath.Join(dir, name), text, 0o644); err != nil {
			return err
		}
	}
	return os.WriteFile(filepath.Join(dir, "go.mod"), []byte("module store\n\ngo 1.26\n"), 0o644)
}
