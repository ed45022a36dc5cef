package main

import (
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"path/filepath"

	"golang.org/x/sync/errgroup"

	"zeyrho/harness/matrix/inproc"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/01-map/store"
	"zeyrho/steps/02-concurrency/locked"
	"zeyrho/steps/02-concurrency/mapped"
)

// open opens the store that -store names.
func (c config) open() (kv.Store, error) {
	switch c.store {
	case "map":
		return store.Open(), nil
	case "locked":
		return locked.NewMap(), nil
	case "sharded":
		return locked.NewStriped(4), nil
	case "mapped":
		return mapped.Open(c.mappedFile(), c.mappedSize())
	}
	return nil, fmt.Errorf("driver: no store %q; there are map, locked, sharded and mapped", c.store)
}

// mappedFile returns the store's path. Whoever started this process removes the directory.
func (c config) mappedFile() string { return filepath.Join(c.dir, "store.kv") }

// pad is the number of bytes added to each value. While a store copies a long value, other
// goroutines get in between, so a missing lock shows sooner.
const pad = 16 << 10

// mappedSize returns a file size that holds all the commands of a run, including retried
// increments.
func (c config) mappedSize() int64 { return 1<<20 + 6*int64(c.ops)*(pad+1<<10) }

// runGoroutines lets goroutines loose on a store.
func runGoroutines(c config, out io.Writer) error {
	column := "02"
	if c.store == "map" {
		column = "01"
	}
	return runInChild(c, out, c.header("goroutines "+c.store, column), "in-goroutines")
}

// inGoroutines runs in the child process, which the store may well crash.
func inGoroutines(c config, out io.Writer) error {
	followParent()
	s, err := c.open()
	if err != nil {
		return err
	}
	rec := boxRecorder(out)
	var users errgroup.Group
	start := make(chan struct{})
	for n := range c.clients {
		u := newWorker(c, n, inproc.Record(inproc.Local(s, pad), rec.Client()))
		users.Go(func() error {
			<-start
			return u.Run(c.ops / c.clients)
		})
	}
	close(start)
	err = users.Wait()
	rec.Phase("quiet")
	last := newWorker(c, c.clients, inproc.Record(inproc.Local(s, pad), rec.Client()))
	err = errors.Join(refusal(err), refusal(last.Look()))
	if c, ok := s.(io.Closer); ok {
		err = errors.Join(err, c.Close())
	}
	return err
}

// userKeys are few, so that keys come back after a delete. Some of them are odd on purpose.
var userKeys = []string{"a", "ab", "abc", "b", "b/../a", "b b", "ü", "\x00", "z\nz"}

func newWorker(c config, n int, s inproc.Recorded) *inproc.Worker {
	return inproc.NewWorker(rand.New(rand.NewPCG(c.seed, uint64(n))), n, userKeys, s)
}

// refusal turns an error into a violation: the store had no reason to return one.
func refusal(err error) error {
	if err == nil {
		return nil
	}
	return violated("the store did not do what it was asked: %w", err)
}
