package scenario

import (
	"fmt"
	"time"

	"zeyrho/harness/check"
	"zeyrho/harness/history"
)

// keys returns n keys.
func keys(n int) []string {
	out := make([]string, n)
	for i := range out {
		out[i] = fmt.Sprintf("k%d", i)
	}
	return out
}

// mixedOps is the everyday workload: n operations of every kind on a few keys. Some of the writes have
// a condition, which may or may not hold.
func mixedOps(n int, keys []string) func(*worker) {
	return func(w *worker) {
		step := w.mixedStep(keys)
		for i := 0; w.hasMoreWork(i, n); i++ {
			step(i)
		}
	}
}

// mixedStep returns a function that does step i of mixedOps.
func (w *worker) mixedStep(keys []string) func(i int) {
	seen := map[string]uint64{} // the last version that this worker saw of each key
	return func(i int) {
		if w.writesUniqueKeys && i%4 == 3 {
			w.put(fmt.Sprintf("only%d-%d", w.n, w.valuesMade), w.value(), nil)
			return
		}
		key := keys[w.rng.IntN(len(keys))]
		var op history.Op
		switch w.rng.IntN(10) {
		case 0, 1, 2, 3:
			op = w.get(key)
		case 4, 5, 6:
			op = w.put(key, w.value(), nil)
		case 7, 8:
			v := seen[key]
			op = w.put(key, w.value(), &v)
		default:
			op = w.delete(key, nil)
		}
		if op.Outcome == history.OK {
			seen[key] = op.Version
			if op.Status == history.Absent || (op.Kind == history.Delete && op.Status == history.Done) {
				seen[key] = 0
			}
		}
	}
}

// increments adds one to a counter, n times.
func increments(n int, key string) func(*worker) {
	return func(w *worker) {
		for i := 0; w.hasMoreWork(i, n); i++ {
			w.add(key, 1)
		}
	}
}

// add adds amount to the number in key. It reads the number and writes the sum, on condition that
// no other client was faster. If one was, it starts again.
func (w *worker) add(key string, amount int) {
	for w.r.ctx.Err() == nil {
		got, n := w.get(key), 0
		if got.Outcome != history.OK {
			w.r.sleep(time.Millisecond)
			continue
		}
		fmt.Sscan(got.Value, &n)
		op := w.put(key, fmt.Sprint(n+amount), &got.Version)
		if op.Outcome != history.OK || op.Status == history.Done {
			return
		}
	}
}

// allKindsOfOps is like mixedOps, but adds scans, empty values, conditions on old versions, and keys that
// come back after a delete.
func allKindsOfOps(n int, odd string) func(*worker) {
	return func(w *worker) {
		names := append(keys(4), "k 5", odd)
		old := map[string]uint64{}
		for range n {
			key := names[w.rng.IntN(len(names))]
			var op history.Op
			switch w.rng.IntN(12) {
			case 0, 1, 2:
				op = w.get(key)
			case 3, 4:
				op = w.put(key, w.value(), nil)
			case 5:
				op = w.put(key, "", nil)
			case 6, 7:
				v := old[key]
				op = w.put(key, w.value(), &v)
			case 8:
				op = w.delete(key, nil)
			case 9:
				v := old[key]
				op = w.delete(key, &v)
			default:
				op = w.scan([]string{"", "k", "k1", "x"}[w.rng.IntN(4)], []string{"", "k1", "zz"}[w.rng.IntN(3)], w.rng.IntN(5))
			}
			if op.Kind != history.Scan && w.rng.IntN(2) == 0 { // skip half the updates, so that some versions go stale
				old[key] = op.Version
			}
			if op.Outcome != history.OK { // one failure is already too many
				return
			}
		}
	}
}

// checksummed writes and reads values of size bytes. Each value shows whether it was written whole.
func checksummed(n, size int, keys []string) func(*worker) {
	return func(w *worker) {
		for i := 0; w.hasMoreWork(i, n); i++ {
			key := keys[w.rng.IntN(len(keys))]
			if w.rng.IntN(2) == 0 {
				w.get(key)
				continue
			}
			w.valuesMade++
			w.put(key, check.MakeValue(w.n, w.valuesMade, size), nil)
		}
	}
}

// logFillingWrites writes values large enough that the log soon spans many pages.
func logFillingWrites(n int) func(*worker) {
	names := keys(8)
	return func(w *worker) {
		for i := 0; w.hasMoreWork(i, n); i++ {
			w.valuesMade++
			w.put(names[w.rng.IntN(len(names))], check.MakeValue(w.n, w.valuesMade, 400), nil)
		}
	}
}

// readALot reads keys and pages, with an occasional write.
func (w *worker) readALot(n int, names []string) {
	for i := range n {
		name := names[w.rng.IntN(len(names))]
		switch {
		case i%8 == 3:
			w.put(name, w.value(), nil)
		case i%8 == 7:
			w.scan("k", "", 0)
		default:
			if w.get(name).Outcome != history.OK {
				return
			}
		}
	}
}
