package main

import (
	"context"
	"fmt"

	"zeyrho/harness/matrix/engines/explore"
	"zeyrho/harness/matrix/inproc"
	"zeyrho/harness/rig/history"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/02-concurrency/codec"
	"zeyrho/steps/02-concurrency/locked"
	"zeyrho/steps/02-concurrency/mapped"
)

// exploration returns what -what names.
func exploration(what string) (system, []program, error) {
	switch what {
	case "locked":
		return system{lockedMap, true}, goroutines(), nil
	case "sharded":
		return system{sharded, true}, goroutines(), nil
	case "mapped":
		return system{processes, false}, killablePrograms(), nil
	case "lost-update":
		return system{lockedMap, true}, []program{lostUpdate()}, nil
	}
	return system{}, nil, fmt.Errorf("driver: nothing to explore is called %q; there are locked, sharded, mapped and lost-update", what)
}

func lockedMap(w *explore.World) func() kv.Store {
	s := locked.NewMapWith(w.NewRWMutex("the lock"))
	return func() kv.Store { return s }
}

// sharded has two stripes; the keys a and b are in different ones.
func sharded(w *explore.World) func() kv.Store {
	n := 0
	s := locked.NewStripedWith(2, func() locked.RWLocker {
		n++
		return w.NewRWMutex(fmt.Sprintf("lock %d", n))
	})
	return func() kv.Store { return s }
}

// processes share a log, laid out as in package mapped, in the explorer's memory. Each has a reader
// and a map of its own.
func processes(w *explore.World) func() kv.Store {
	mem := sharedMemory{w.NewMemory("published", explore.Word), w.NewMemory("frames", 512)}
	flock := w.NewRWMutex("the file")
	return func() kv.Store { return &process{flock, mem, mapped.NewReader(mem), kv.NewMap()} }
}

// sharedMemory is a mapped.Memory.
type sharedMemory struct{ published, frames *explore.Memory }

func (m sharedMemory) Size() uint64              { return uint64(m.frames.Size()) }
func (m sharedMemory) Published() uint64         { return m.published.Load(0) }
func (m sharedMemory) Publish(length uint64)     { m.published.Store(0, length) }
func (m sharedMemory) Read(at uint64, b []byte)  { m.frames.Read(int(at), b) }
func (m sharedMemory) Write(at uint64, b []byte) { m.frames.Write(int(at), b) }

// process does what mapped.Store does, with the same Append and the same Reader. It leaves out only
// the parts that need a real file.
type process struct {
	flock  *explore.RWMutex
	mem    mapped.Memory
	reader *mapped.Reader
	m      *kv.Map
}

func (p *process) Get(_ context.Context, key string) (kv.Item, error) {
	_, err := p.replay()
	return p.m.Get(key), err
}

func (p *process) Scan(_ context.Context, r kv.Range) (kv.Page, error) {
	_, err := p.replay()
	return p.m.Scan(r), err
}

func (p *process) Do(_ context.Context, c kv.Command) (kv.Result, error) {
	p.flock.Lock()
	defer p.flock.Unlock()
	if _, err := p.replay(); err != nil {
		return kv.Result{}, err
	}
	if err := mapped.Append(p.mem, codec.Append(nil, c)); err != nil {
		return kv.Result{}, err
	}
	return p.replay()
}

func (p *process) replay() (last kv.Result, err error) {
	for {
		e, ok, err := p.reader.Next()
		if !ok || err != nil {
			return last, err
		}
		last = p.m.Apply(e)
	}
}

// script returns a task that does ops in order.
func script(ops ...history.Op) func(inproc.Recorded) {
	return func(do inproc.Recorded) {
		for _, op := range ops {
			do(context.Background(), op)
		}
	}
}

// addOne is a task that adds one to the counter n.
func addOne(do inproc.Recorded) {
	_ = inproc.Increment(do, "n") // the ledger records any error
}

func within(preemptions, deaths int) explore.Bounds {
	return explore.Bounds{Preempt: true, Preemptions: preemptions, Deaths: deaths}
}

// goroutines returns the programs for goroutines that share a store. Each is tried in every order,
// except the last, which has too many: there, the number of interruptions is limited.
func goroutines() []program {
	return []program{
		{name: "increments", tasks: []func(inproc.Recorded){addOne, addOne}, count: "2"},
		{name: "put-get", tasks: []func(inproc.Recorded){script(inproc.Put("a", "1"), inproc.Put("a", "2")), script(inproc.Get("a"), inproc.Get("a"))}},
		{name: "first-wins", tasks: []func(inproc.Recorded){script(inproc.When(inproc.Put("a", "1"), 0)), script(inproc.When(inproc.Put("a", "2"), 0), inproc.Get("a"))}},
		{
			name:   "delete-cas",
			before: []history.Op{inproc.Put("a", "0")},
			tasks:  []func(inproc.Recorded){script(inproc.Remove("a"), inproc.Put("a", "1")), script(inproc.When(inproc.Put("a", "2"), 1), inproc.Get("a"))},
		},
		{name: "scan", tasks: []func(inproc.Recorded){script(inproc.Put("a", "1"), inproc.Put("b", "1")), script(inproc.Scan(""))}},
		{name: "scan-back", tasks: []func(inproc.Recorded){script(inproc.Put("b", "1"), inproc.Put("a", "1")), script(inproc.Scan(""))}},
		{name: "two-shards", tasks: []func(inproc.Recorded){script(inproc.Put("a", "1"), inproc.Put("b", "1")), script(inproc.Put("b", "2"), inproc.Put("a", "2"))}},
		{name: "scans", tasks: []func(inproc.Recorded){script(inproc.Put("a", "1")), script(inproc.Put("b", "1")), script(inproc.Scan("a")), script(inproc.Scan("b"))}, bounds: within(2, 0)},
	}
}

// killablePrograms returns the programs for processes that share a file. They take too many steps to try
// every order, so the number of interruptions is limited. At most one process is killed, at any
// step.
func killablePrograms() []program {
	writersAndReader := []func(inproc.Recorded){script(inproc.Put("a", "1")), script(inproc.Put("a", "2")), script(inproc.Scan(""))}
	return []program{
		{name: "write-read", tasks: []func(inproc.Recorded){script(inproc.Put("a", "a value of three words")), script(inproc.Get("a"))}, bounds: within(3, 1)},
		{name: "two-writers", tasks: writersAndReader, bounds: within(2, 0)},
		{name: "two-writers-one-dies", tasks: writersAndReader, bounds: within(1, 1)},
		{name: "increments", tasks: []func(inproc.Recorded){addOne, addOne}, bounds: within(2, 1)},
		{
			name:   "delete-cas",
			before: []history.Op{inproc.Put("a", "0")},
			tasks:  []func(inproc.Recorded){script(inproc.Remove("a")), script(inproc.When(inproc.Put("a", "2"), 1)), script(inproc.Get("a"))}, bounds: within(1, 1),
		},
	}
}

// lostUpdate is the mistake that a lock does not cure: the lock is released between reading the
// value and writing it. The store does nothing wrong, so only the count shows it. (A condition on
// the put does cure it.)
func lostUpdate() program {
	careless := func(do inproc.Recorded) {
		old := do(context.Background(), inproc.Get("n"))
		do(context.Background(), inproc.Put("n", inproc.OneMore(old.Value)))
	}
	return program{name: "careless", tasks: []func(inproc.Recorded){careless, careless}, count: "2"}
}
