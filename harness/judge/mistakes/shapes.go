package mistakes

import (
	"errors"
	"path/filepath"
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
	source, err := loadShape(root, shape)
	if err != nil {
		return err
	}
	return source.Write(dir)
}

// loadShape is Load, apart from the event loop: it reads the packages below eventloop, and adds package main.
// That needs the given http.go to compile, so its own part is kept in testdata.
func loadShape(root, shape string) (Source, error) {
	if shape != EventLoop {
		return Load(root, shape)
	}
	source, err := readFolder(filepath.Join(root, "harness", "judge", "mistakes", "eventloop"))
	delete(source, "wal/wal_test.go") // it needs modules that a reader lacks
	return source, errors.Join(err,
		source.take("http.go", filepath.Join(root, "solutions", "from-scratch", "08", "http.go")),
		source.take("main.go", filepath.Join(root, Home, "event-loop.go")))
}
