package tree_test

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"runtime"
	"testing"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/session"
	"zeyrho/steps/06-catchup/tree"
)

var valueSize = flag.Int("value", 100, "bytes of a value in the comparisons")

// BenchmarkFreezeOrCopy compares a freeze with what you would do without a tree: copy
// a Go map. Either holds up all writes.
func BenchmarkFreezeOrCopy(b *testing.B) {
	for _, n := range []int{1000, 10_000, 100_000, million} {
		b.Run(fmt.Sprint(n), func(b *testing.B) { sideBySide(b, freezing(n, 0), copying(n)) })
	}
	b.Run("sessions", func(b *testing.B) { sideBySide(b, freezing(100_000, 10_000), copying(100_000)) })
}

// BenchmarkFirstPut compares a put right after a freeze with a put that copies nothing.
func BenchmarkFirstPut(b *testing.B) { sideBySide(b, putting(true), putting(false)) }

// freezing returns a benchmark that freezes a tree of n keys and copies the sessions.
func freezing(n, sessions int) func(*testing.B) {
	return func(b *testing.B) {
		m, _ := treeOf(n)
		table := session.NewTable(session.NewIncarnation(), max(sessions, 1))
		for tag := range sessions {
			table.Open(uint64(tag))
		}
		b.ReportAllocs()
		for b.Loop() {
			sink = m.Freeze()
			if sessions > 0 {
				table.Export()
			}
		}
	}
}

// copying returns a benchmark that copies a Go map of n keys, without its values.
func copying(n int) func(*testing.B) {
	return func(b *testing.B) {
		m := map[string][]byte{}
		for i := range n {
			m[key(i)] = value
		}
		runtime.GC()
		b.ReportAllocs()
		for b.Loop() {
			sink = maps.Clone(m)
		}
	}
}

func putting(afterFreeze bool) func(*testing.B) {
	return func(b *testing.B) {
		m, keys := treeOf(100_000)
		value := make([]byte, *valueSize)
		b.ReportAllocs()
		for b.Loop() {
			if afterFreeze {
				sink = m.Freeze()
			}
			m.Apply(kv.Entry{Version: m.Applied() + 1, Command: kv.Put(keys[rand.IntN(len(keys))], value)})
		}
	}
}

// treeOf returns a tree of n keys. It leaves no garbage for a benchmark to collect.
func treeOf(n int) (m *tree.Map, keys []string) {
	m = tree.New()
	value := make([]byte, *valueSize)
	for i := range n {
		keys = append(keys, key(i))
		m.Apply(kv.Entry{Version: m.Applied() + 1, Command: kv.Put(keys[i], value)})
	}
	runtime.GC()
	return m, keys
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
