package mvcc_test

import (
	"fmt"
	"runtime"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/01-map/kv"
)

// checkShows fails the test unless the read snapshot at v has these keys, each given as KEY=VALUE.
func (l *log) checkShows(t *testing.T, v kv.Version, want ...string) {
	t.Helper()
	then := l.At(v)
	if then == nil {
		t.Fatalf("Keep returned %d for a map with %d keys, but At(%[1]d) returns nil. It is too early for that read snapshot to be dropped.", v, len(want))
	}

	var got []string
	for _, it := range then.Scan(kv.Range{}).Items {
		got = append(got, fmt.Sprintf("%s=%s", it.Key, it.Value))
	}
	if !slices.Equal(got, want) {
		t.Fatalf("Keep returned %d when the map held %v, but At(%[1]d) shows %[3]v.", v, want, got)
	}
}

func TestAReadSnapshotStaysAsItIs(t *testing.T) {
	l := newLog()
	if l.At(0) != nil {
		t.Fatal("Nothing has been kept yet, so At(0) must return nil, but it returns a map.")
	}
	first := l.KeepSnapshot()
	if first == 0 {
		t.Fatal("Keep returns 0 for an empty map, but 0 is not a version. See the function version.")
	}

	l.do(kv.Put("a", []byte("1")))
	second := l.KeepSnapshot()
	if again := l.KeepSnapshot(); again != second {
		t.Fatalf("Keep returns %d and then %d, although nothing was written in between.", second, again)
	}

	l.commit(t, `{"put": {"a": "2", "b": "2"}}`)
	l.checkShows(t, first)
	l.checkShows(t, second, "a=1")
}

func TestNoReadSnapshotStandsInForAnother(t *testing.T) {
	l := newLog()
	l.KeepSnapshot()
	between := l.do(kv.Put("a", []byte("1")))
	l.do(kv.Put("a", []byte("2")))
	l.KeepSnapshot()
	latest := l.do(kv.Put("a", []byte("3")))

	for _, v := range []kv.Version{between, latest} {
		if then := l.At(v); then != nil {
			t.Fatalf("Nobody called Keep at version %d, so At(%[1]d) must return nil. It returns the map whose Applied() is %d.", v, then.Applied())
		}
	}
}

// Read snapshots are dropped only when somebody writes, so readers alone must not use up the
// memory.
func TestReadersOfOneReadSnapshotShareIt(t *testing.T) {
	l := newLog()
	l.do(kv.Put("a", nil))
	first := l.KeepSnapshot()
	memory := func() int {
		runtime.GC()
		var now runtime.MemStats
		runtime.ReadMemStats(&now)
		return int(now.HeapAlloc)
	}
	before := memory()
	for range 100_000 {
		l.KeepSnapshot()
	}
	if grown := memory() - before; grown >= 1<<20 {
		t.Fatalf("100,000 readers called Keep while nobody wrote, and that took %d KiB. They could share one read snapshot.", grown>>10)
	}
	l.checkShows(t, first, "a=")
}

// Even an entry that writes nothing moves the log on.
func TestReadSnapshotsAreDroppedWhenMuchWasWritten(t *testing.T) {
	for what, write := range map[string]func(l *log){
		"large values": func(l *log) { l.do(kv.Put("a", make([]byte, kv.MaxValue))) },
		"conflicts":    func(l *log) { l.commit(t, `{"if": {"a": 99999999}}`) },
	} {
		t.Run(what, func(t *testing.T) {
			l := newLog()
			first, n := l.KeepSnapshot(), 0
			for ; l.At(first) != nil && n <= 8193; n++ {
				write(l)
				l.KeepSnapshot()
			}
			require.Greater(t, n, 30, "the first read snapshot is gone after only %d writes; leave dropping it to countBytesAndEvict", n)
			require.LessOrEqual(t, n, 8193, "the first read snapshot is never dropped; countBytesAndEvict expects the oldest first in m.snapshots")

			latest := l.KeepSnapshot()
			write(l)
			if l.At(latest) == nil {
				t.Fatal("Much had been written before a read snapshot was kept, and the next write dropped it. It must record m.bytesWritten, so that only later writes count.")
			}
		})
	}
}

// A read snapshot keeps alive every value that has gone since, however it went.
func TestAReadSnapshotKeepsAtMost64MiBAlive(t *testing.T) {
	large := make([]byte, kv.MaxValue)
	const most = 64 << 20 / kv.MaxValue
	for how, drop := range map[string]func(l *log, key string){
		"put":                     func(l *log, key string) { l.do(kv.Put(key, nil)) },
		"delete":                  func(l *log, key string) { l.do(kv.Delete(key)) },
		"put in a transaction":    func(l *log, key string) { l.commit(t, fmt.Sprintf(`{"put": {%q: ""}}`, key)) },
		"delete in a transaction": func(l *log, key string) { l.commit(t, fmt.Sprintf(`{"delete": [%q]}`, key)) },
	} {
		l := newLog()
		for i := range most + 1 {
			l.do(kv.Put(fmt.Sprint(i), large))
		}
		then := l.KeepSnapshot()
		for i := range most + 1 {
			drop(l, fmt.Sprint(i))
			if i < most*3/4 {
				require.True(t, l.At(then) != nil, "%s: the read snapshot is gone after %d values", how, i+1)
			}
		}
		require.True(t, l.At(then) == nil, "%s: the read snapshot is still kept", how)
	}
}
