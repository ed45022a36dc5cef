package kv_test

import (
	"bytes"
	"flag"
	"fmt"
	"math"
	"runtime"
	"testing"

	"zeyrho/steps/01-map/kv"
)

var (
	keyCount  = flag.Int("keys", 1000, "how many keys the comparisons use")
	valueSize = flag.Int("value", 100, "size of each value in the comparisons, in bytes")
)

// lastRead keeps the compiler from optimising away a copy that is never used.
var lastRead []byte

// BenchmarkGet compares a Get with a lookup in a Go map. Both copy the value.
func BenchmarkGet(b *testing.B) {
	keys, _, ours, bare := twoMaps()
	sideBySide(b,
		eachKey(keys, func(key string) { lastRead = ours.Get(key).Value }),
		eachKey(keys, func(key string) { lastRead = bytes.Clone(bare[key]) }))
}

// BenchmarkPut compares a put with an assignment to a Go map. Both copy the value.
func BenchmarkPut(b *testing.B) {
	keys, value, ours, bare := twoMaps()
	sideBySide(b,
		eachKey(keys, func(key string) { ours.Apply(kv.Entry{Version: ours.Applied() + 1, Command: kv.Put(key, value)}) }),
		eachKey(keys, func(key string) { bare[key] = bytes.Clone(value) }))
}

// twoMaps returns our map and a Go map, with the same value under the same keys.
func twoMaps() (keys []string, value []byte, ours *kv.Map, bare map[string][]byte) {
	value, ours, bare = make([]byte, *valueSize), kv.NewMap(), map[string][]byte{}
	for i := range *keyCount {
		key := fmt.Sprintf("key-%04d", i)
		keys = append(keys, key)
		ours.Apply(kv.Entry{Version: ours.Applied() + 1, Command: kv.Put(key, value)})
		bare[key] = bytes.Clone(value)
	}
	return keys, value, ours, bare
}

// eachKey returns a benchmark that calls f with one key after another. It counts
// allocations itself, because ReportAllocs would round 1.9 down to 1.
func eachKey(keys []string, f func(key string)) func(*testing.B) {
	return func(b *testing.B) {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		for at := 0; b.Loop(); at++ {
			if at == len(keys) {
				at = 0
			}
			f(keys[at])
		}
		runtime.ReadMemStats(&after)
		// The runtime makes a few allocations of its own, hence the rounding.
		b.ReportMetric(math.Round(100*float64(after.Mallocs-before.Mallocs)/float64(b.N))/100, "mallocs/op")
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
