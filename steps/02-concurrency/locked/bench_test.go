package locked_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/02-concurrency/locked"
)

// BenchmarkMapAndStripes shows when lock striping pays off. Run it with one core and with
// several:
//
//	go test -run '^$' -bench . -cpu 1,2 ./steps/02-concurrency/locked
//
// On one core hardly anybody waits for a lock, so there is nothing to gain. With several,
// lock striping pays off when writers of different keys hold the lock for a long time, as they
// do with large values.
//
// Small writes hold it so briefly that passing the locks and the shared counter from core
// to core costs as much as it saves. The more cores, the sooner it pays off. A single hot
// key lives in one stripe, however many there are. And a scan takes sixteen locks instead of
// one.
//
// Compare the results within each pair, on an otherwise idle machine.
func BenchmarkMapAndStripes(b *testing.B) {
	for _, w := range []workload{
		{"reads", 5, 1000, 64, false},
		{"small-writes", 90, 1000, 64, false},
		{"large-writes", 90, 1000, 16 << 10, false},
		{"hot-key", 90, 1, 16 << 10, false},
		{"scans", 90, 1000, 64, true},
	} {
		b.Run(w.name+"/map", func(b *testing.B) { w.run(b, locked.NewMap()) })
		b.Run(w.name+"/stripes", func(b *testing.B) { w.run(b, locked.NewStriped(16)) })
	}
}

type workload struct {
	name   string
	writes int // percentage of requests that write; the rest read
	keys   int
	size   int  // value size, in bytes
	scans  bool // whether each read is a scan of ten keys
}

// run sends requests from as many goroutines as there are cores.
func (w workload) run(b *testing.B, s kv.Store) {
	keys, value := make([]string, w.keys), make([]byte, w.size)
	for i := range keys {
		keys[i] = fmt.Sprintf("key-%04d", i)
		s.Do(b.Context(), kv.Put(keys[i], value))
	}
	b.ResetTimer()
	b.RunParallel(func(pb *testing.PB) {
		for pb.Next() {
			key := keys[rand.IntN(len(keys))]
			switch {
			case rand.IntN(100) < w.writes:
				s.Do(b.Context(), kv.Put(key, value))
			case w.scans:
				s.Scan(b.Context(), kv.Range{Prefix: key[:7], Limit: 10})
			default:
				s.Get(b.Context(), key)
			}
		}
	})
}
