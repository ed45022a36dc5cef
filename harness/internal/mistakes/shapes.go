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

// WriteShape makes dir a reader's folder, a module of its own, that holds the store of one of the Shapes.
// root is the root of the repository.
func WriteShape(root, dir, shape string) error {
	switch shape {
	case EventLoop:
		return writeEventLoop(root, dir)
	case Forwarding:
		source, err := Load(root, Forwarding)
		if err != nil {
			return err
		}
		return source.Write(dir)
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
	return os.WriteFile(filepath.Join(dir, "go.mod"), []byte(goMod), 0o644)
}
