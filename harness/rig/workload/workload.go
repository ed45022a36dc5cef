// Package workload provides the usual client workloads, the timing of faults, and the usual sets of checkers.
package workload

import (
	"fmt"
	"time"

	"zeyrho/harness/rig"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/history"
)

// Keys returns n keys.
func Keys(n int) []string {
	out := make([]string, n)
	for i := range out {
		out[i] = fmt.Sprintf("k%d", i)
	}
	return out
}

// MixedOps is the everyday workload: n operations of every kind on a few keys. Some of the writes have
// a condition, which may or may not hold.
func MixedOps(n int, keys []string) func(*rig.Worker) {
	return func(w *rig.Worker) {
		step := MixedStep(w, keys)
		for i := 0; w.HasMoreWork(i, n); i++ {
			step(i)
		}
	}
}

// MixedStep returns a function that does step i of MixedOps. In a cluster, every fourth step writes a key that is
// never written again. So at the end, on every node, each of these writes is either found or missed.
func MixedStep(w *rig.Worker, keys []string) func(i int) {
	seen := map[string]uint64{} // the last version that this worker saw of each key
	_, writesUniqueKeys := w.R.OnlyCluster()
	return func(i int) {
		if writesUniqueKeys && i%4 == 3 {
			w.Put(fmt.Sprintf("only%d-%d", w.N, w.ValuesMade), w.Value(), nil)
			return
		}
		key := keys[w.Rand.IntN(len(keys))]
		var op history.Op
		switch w.Rand.IntN(10) {
		case 0, 1, 2, 3:
			op = w.Get(key)
		case 4, 5, 6:
			op = w.Put(key, w.Value(), nil)
		case 7, 8:
			v := seen[key]
			op = w.Put(key, w.Value(), &v)
		default:
			op = w.Delete(key, nil)
		}
		if op.Outcome == history.OK {
			seen[key] = op.Version
			if op.Status == history.Absent || (op.Kind == history.Delete && op.Status == history.Done) {
				seen[key] = 0
			}
		}
	}
}

// Increments adds one to the key counter, n times.
func Increments(n int) func(*rig.Worker) {
	return func(w *rig.Worker) {
		for i := 0; w.HasMoreWork(i, n); i++ {
			Add(w, "counter", 1)
		}
	}
}

// WithCounting is work, except that every n-th worker increments the key counter instead, so many times.
func WithCounting(n, times int, work func(*rig.Worker)) func(*rig.Worker) {
	return func(w *rig.Worker) {
		if w.N%n == 0 {
			Increments(times)(w)
		} else {
			work(w)
		}
	}
}

// Add adds amount to the number in key. It reads the number and writes the sum, on condition that
// no other client was faster. If one was, it starts again.
func Add(w *rig.Worker, key string, amount int) {
	for w.R.Ctx.Err() == nil {
		got, n := w.Get(key), 0
		if got.Outcome != history.OK {
			w.R.Sleep(time.Millisecond)
			continue
		}
		fmt.Sscan(got.Value, &n)
		op := w.Put(key, fmt.Sprint(n+amount), &got.Version)
		if op.Outcome != history.OK || op.Status == history.Done {
			return
		}
	}
}

// AllKindsOfOps is like MixedOps, but adds scans, empty values, conditions on old versions, and keys that
// come back after a delete.
func AllKindsOfOps(n int, odd string) func(*rig.Worker) {
	return func(w *rig.Worker) {
		names := append(Keys(4), "k 5", odd)
		old := map[string]uint64{}
		for range n {
			key := names[w.Rand.IntN(len(names))]
			var op history.Op
			switch w.Rand.IntN(12) {
			case 0, 1, 2:
				op = w.Get(key)
			case 3, 4:
				op = w.Put(key, w.Value(), nil)
			case 5:
				op = w.Put(key, "", nil)
			case 6, 7:
				v := old[key]
				op = w.Put(key, w.Value(), &v)
			case 8:
				op = w.Delete(key, nil)
			case 9:
				v := old[key]
				op = w.Delete(key, &v)
			default:
				op = w.Scan([]string{"", "k", "k1", "x"}[w.Rand.IntN(4)], []string{"", "k1", "zz"}[w.Rand.IntN(3)], w.Rand.IntN(5))
			}
			if op.Kind != history.Scan && w.Rand.IntN(2) == 0 { // skip half the updates, so that some versions go stale
				old[key] = op.Version
			}
			if op.Outcome != history.OK { // one failure is already too many
				return
			}
		}
	}
}

// Checksummed writes and reads values of size bytes. Each value shows whether it was written whole.
func Checksummed(n, size int, keys []string) func(*rig.Worker) {
	return func(w *rig.Worker) {
		for i := 0; w.HasMoreWork(i, n); i++ {
			key := keys[w.Rand.IntN(len(keys))]
			if w.Rand.IntN(2) == 0 {
				w.Get(key)
				continue
			}
			w.ValuesMade++
			w.Put(key, check.MakeValue(w.N, w.ValuesMade, size), nil)
		}
	}
}

// LogFillingWrites writes values large enough that the log soon spans many pages.
func LogFillingWrites(n int) func(*rig.Worker) {
	names := Keys(8)
	return func(w *rig.Worker) {
		for i := 0; w.HasMoreWork(i, n); i++ {
			w.ValuesMade++
			w.Put(names[w.Rand.IntN(len(names))], check.MakeValue(w.N, w.ValuesMade, 400), nil)
		}
	}
}

// ReadALot reads keys and pages, with an occasional write.
func ReadALot(w *rig.Worker, n int, names []string) {
	for i := 0; w.HasMoreWork(i, n); i++ {
		name := names[w.Rand.IntN(len(names))]
		switch {
		case i%8 == 3:
			w.Put(name, w.Value(), nil)
		case i%8 == 7:
			w.Scan("k", "", 0)
		default:
			if w.Get(name).Outcome != history.OK {
				return
			}
		}
	}
}
