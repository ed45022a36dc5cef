package main_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"sync"
	"testing"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/02-concurrency/locked"
	"zeyrho/steps/02-concurrency/mapped"
)

var (
	keyCount  = flag.Int("keys", 1000, "how many keys the comparisons use")
	valueSize = flag.Int("value", 100, "size of each value in the comparisons, in bytes")
)

// BenchmarkMappedGet compares a Get from shared memory with a Get from the map with
// a lock, while nothing is written.
func BenchmarkMappedGet(b *testing.B) {
	frames := int64(*keyCount) * int64(*valueSize+128) // a generous bound on the size of the log
	file, err := mapped.Open(filepath.Join(b.TempDir(), "log"), mapped.MinSize+frames)
	if err != nil {
		b.Fatal(err)
	}
	defer file.Close()
	sideBySide(b, requests(file, 1, 0), requests(locked.NewMap(), 1, 0))
}

// BenchmarkStriped compares 16 maps, each with its own lock, with a single map.
func BenchmarkStriped(b *testing.B) {
	compare := func(writes int) func(*testing.B) {
		return func(b *testing.B) {
			sideBySide(b, requests(locked.NewStriped(16), 8, writes), requests(locked.NewMap(), 8, writes))
		}
	}
	b.Run("reads", compare(5))
	b.Run("writes", compare(90))
}

// requests returns a benchmark in which goroutines use s at the same time. The parameter
// writes is the percentage of requests that are puts. The first run fills s.
func requests(s kv.Store, goroutines, writes int) func(*testing.B) {
	var keys []string
	value := make([]byte, *valueSize)
	return func(b *testing.B) {
		ctx := b.Context()
		for i := len(keys); i < *keyCount; i++ {
			keys = append(keys, fmt.Sprintf("key-%04d", i))
			if _, err := s.Do(ctx, kv.Put(keys[i], value)); err != nil {
				b.Fatalf("filling the store: %v", err)
			}
		}
		ask := func(random *rand.Rand) (err error) {
			key := keys[random.IntN(len(keys))]
			if random.IntN(100) < writes {
				_, err = s.Do(ctx, kv.Put(key, value))
			} else {
				_, err = s.Get(ctx, key)
			}
			return err
		}
		b.ReportAllocs()
		b.ResetTimer()
		var group sync.WaitGroup
		for g := range goroutines {
			group.Go(func() {
				random := rand.New(rand.NewPCG(1, uint64(g)))
				for range (b.N + g) / goroutines { // b.N in all
					if err := ask(random); err != nil {
						b.Error(err)
						return
					}
				}
			})
		}
		group.Wait()
	}
}

// sideBySide runs two benchmarks and reports the ratio of their times.
func sideBySide(b *testing.B, ours, bare func(*testing.B)) {
	var base float64 // 0 if -bench skips the baseline
	b.Run("bare", func(b *testing.B) {
		bare(b)
		base = b.Elapsed().Seconds() / float64(b.N)
	})
	b.Run("ours", func(b *testing.B) {
		ours(b)
		if base > 0 {
			b.ReportMetric(b.Elapsed().Seconds()/float64(b.N)/base, "ours/bare")
		}
	})
}
