package kv_test

import (
	"bytes"
	"fmt"
	"runtime"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/steps/01-map/kv"
)

// numbered applies commands to a map, each at the next version.
type numbered struct{ *kv.Map }

func newNumbered() numbered { return numbered{kv.NewMap()} }

func (n numbered) do(c kv.Command) kv.Result {
	return n.Apply(kv.Entry{Version: n.Applied() + 1, Command: c})
}

func (n numbered) put(key, value string) kv.Result { return n.do(kv.Put(key, []byte(value))) }

func keys(p kv.Page) string {
	var all []string
	for _, it := range p.Items {
		all = append(all, it.Key)
	}
	return strings.Join(all, " ")
}

// Somebody reads version 1. The key is deleted and put again, with exactly the same value.
// A store that counted per key would be back at version 1, and the reader would think that
// nothing had happened (the ABA problem).
func TestAVersionIsNeverUsedTwice(t *testing.T) {
	n := newNumbered()
	seen := n.put("k", "same").Version
	n.do(kv.Delete("k"))
	again := n.put("k", "same").Version
	assert.Greater(t, again, seen, "a key was put, deleted and put again. It must get the version of its entry, which is higher than its first")

	r := n.do(kv.Put("k", []byte("mine")).IfVersion(seen))
	requireResult(t, kv.Result{Status: kv.Conflict, Version: again}, r, "a key was deleted and put again, so its old version must not match")
	assert.Equal(t, "same", string(n.Get("k").Value))
}

func TestTheVersionOfAKeyIsThatOfItsLastPut(t *testing.T) {
	n := newNumbered()
	n.put("a", "1")
	n.put("b", "1")
	n.put("a", "2")
	assert.Equal(t, kv.Item{Key: "a", Value: []byte("2"), Version: 3}, n.Get("a"))
	assert.Equal(t, kv.Item{Key: "b", Value: []byte("1"), Version: 2}, n.Get("b"))
	assert.Equal(t, kv.Version(3), n.Applied())
	assert.Equal(t, 2, n.Len())
}

func TestMissingAndEmptyDiffer(t *testing.T) {
	n := newNumbered()
	n.do(kv.Put("empty", nil))
	require.NotNil(t, n.Get("empty").Value, "an empty value must not be stored as nil, which stands for an absent key")
	assert.Equal(t, kv.Item{Key: "empty", Value: []byte{}, Version: 1}, n.Get("empty"))
	assert.True(t, n.Get("empty").Exists())
	assert.Equal(t, kv.Item{Key: "missing"}, n.Get("missing"))
	assert.False(t, n.Get("missing").Exists())
	assert.Equal(t, "empty", keys(n.Scan(kv.Range{})))
}

func TestNobodyChangesTheMapThroughASlice(t *testing.T) {
	n := newNumbered()
	given := []byte("value")
	n.do(kv.Put("k", given))
	given[0] = '!'
	require.Equal(t, "value", string(n.Get("k").Value), "after a put, the caller changed its own slice, and the stored value changed too: Apply must keep a copy")

	_ = append(n.Get("k").Value[:0], "other"...)
	require.Equal(t, "value", string(n.Get("k").Value), "a caller changed the slice that Get returned, and the stored value changed too: Get must return a copy")

	scanned := n.Scan(kv.Range{}).Items[0].Value
	scanned[2] = '!'
	require.Equal(t, "value", string(n.Get("k").Value), "a caller changed a slice that Scan returned, and the stored value changed too: Scan must return copies")

	kept := n.Get("k").Value
	n.put("k", "later")
	assert.Equal(t, "later", string(n.Get("k").Value))
	assert.Equal(t, "value", string(kept), "the map has reused a slice that Get returned")
	assert.Equal(t, "va!ue", string(scanned), "the map has changed a slice that Scan returned")
}

func TestAConditionThatFailsUsesUpAVersionAndChangesNothing(t *testing.T) {
	there := kv.Item{Key: "there", Value: []byte("old"), Version: 1}
	conflict := kv.Result{Status: kv.Conflict, Version: 1}
	gone := kv.Result{Status: kv.Conflict}
	for _, test := range []struct {
		name    string
		command kv.Command
		want    kv.Result
	}{
		{"put at another version", kv.Put("there", []byte("new")).IfVersion(7), conflict},
		{"put if absent", kv.Put("there", []byte("new")).IfAbsent(), conflict},
		{"put of an absent key", kv.Put("missing", []byte("new")).IfVersion(1), gone},
		{"delete at another version", kv.Delete("there").IfVersion(7), conflict},
		{"delete if absent", kv.Delete("there").IfAbsent(), conflict},
		{"delete of an absent key at a version", kv.Delete("missing").IfVersion(1), gone},
		{"delete of an absent key", kv.Delete("missing"), kv.Result{Status: kv.NotFound}},
		{"delete of an absent key if absent", kv.Delete("missing").IfAbsent(), kv.Result{Status: kv.NotFound}},
	} {
		t.Run(test.name, func(t *testing.T) {
			n := newNumbered()
			n.put("there", "old")
			requireResult(t, test.want, n.do(test.command), `the map holds only the key "there", at version 1, so this `+test.name+" must be refused, with the version that its key has now")
			assert.Equal(t, 2, int(n.Applied()), "a refused entry must use up its version too")
			assert.Equal(t, []kv.Item{there}, n.Scan(kv.Range{}).Items, "a refused command must leave the keys alone")
		})
	}
}

func TestAConditionThatHoldsIsNoHindrance(t *testing.T) {
	n := newNumbered()
	requireResult(t, kv.Result{Status: kv.Done, Version: 1}, n.do(kv.Put("k", nil).IfAbsent()), "a put if absent, of a new key")
	requireResult(t, kv.Result{Status: kv.Done, Version: 2}, n.do(kv.Put("k", nil).IfVersion(1)), "a put if 1, of a key that entry 1 has set")
	requireResult(t, kv.Result{Status: kv.Done, Version: 3}, n.do(kv.Delete("k").IfVersion(2)), "a delete if 2, of a key that entry 2 has set")
	assert.Equal(t, 0, n.Len(), "a delete must remove its key from the map")
}

func TestAnEntryIsNotAppliedTwiceNorOutOfOrder(t *testing.T) {
	m := kv.NewMap()
	m.Apply(kv.Entry{Version: 5, Command: kv.Put("k", []byte("5"))})
	for _, v := range []kv.Version{5, 4, 0} {
		assert.Panics(t, func() { m.Apply(kv.Entry{Version: v, Command: kv.Put("k", nil)}) }, "entry %d comes after entry 5, so Apply must panic", v)
	}
	assert.Equal(t, kv.Version(5), m.Applied(), "Apply must panic before it changes anything")
	assert.Equal(t, "5", string(m.Get("k").Value), "a late entry has changed the value")
	assert.Equal(t, kv.Result{Status: kv.Done, Version: 9},
		m.Apply(kv.Entry{Version: 9, Command: kv.Delete("k")}), "gaps are allowed")
}

func TestACommandWithoutAnOpIsNoticed(t *testing.T) {
	assert.Panics(t, func() { newNumbered().do(kv.Command{Key: "k"}) }, "Apply must panic if the op is neither put nor delete")
}

func TestAScanIsSortedByBytes(t *testing.T) {
	n := newNumbered()
	for _, k := range strings.Fields("é b a10 a a2 Z ~ 日本") {
		n.put(k, k)
	}
	assert.Equal(t, "Z a a10 a2 b ~ é 日本", keys(n.Scan(kv.Range{})), "the keys of a page must be sorted")
}

func TestAScanKeepsToItsRange(t *testing.T) {
	n := newNumbered()
	for _, k := range strings.Fields("a b/1 b/2 b/3 b0 c") {
		n.put(k, k)
	}
	for _, test := range []struct {
		name string
		r    kv.Range
		want string
		more bool
	}{
		{"everything", kv.Range{}, "a b/1 b/2 b/3 b0 c", false},
		{"a prefix", kv.Range{Prefix: "b/"}, "b/1 b/2 b/3", false},
		{"a prefix that is a key", kv.Range{Prefix: "b/2"}, "b/2", false},
		{"a prefix of nothing", kv.Range{Prefix: "x"}, "", false},
		{"after a key", kv.Range{After: "b/2"}, "b/3 b0 c", false},
		{"after a key that is not there", kv.Range{After: "b/25"}, "b/3 b0 c", false},
		{"after the last key", kv.Range{After: "c"}, "", false},
		{"after a key before the prefix", kv.Range{Prefix: "b/", After: "a"}, "b/1 b/2 b/3", false},
		{"a limit", kv.Range{Limit: 2}, "a b/1", true},
		{"a limit that is just enough", kv.Range{Prefix: "b/", Limit: 3}, "b/1 b/2 b/3", false},
		{"all of them", kv.Range{Prefix: "b/", After: "b/1", Limit: 1}, "b/2", true},
	} {
		t.Run(test.name, func(t *testing.T) {
			p := n.Scan(test.r)
			assert.Equal(t, test.want, keys(p), "a scan of %+v must list the keys that have the prefix and are greater than After, up to the limit", test.r)
			assert.Equal(t, test.more, p.More, "More must say whether the range has keys after %q", keys(p))
		})
	}
}

func TestPagesAddUpToTheWhole(t *testing.T) {
	n := newNumbered()
	for _, k := range strings.Fields("e b d a c") {
		n.put(k, k)
	}
	for limit := range 6 {
		r := kv.Range{Limit: limit + 1}
		var all []string
		for more := true; more; {
			p := n.Scan(r)
			require.LessOrEqual(t, len(p.Items), r.Limit)
			all = append(all, keys(p))
			r.After, more = p.Items[len(p.Items)-1].Key, p.More
		}
		assert.Equal(t, "a b c d e", strings.Join(all, " "))
	}
}

func TestAPageBeginsWithTheFirstKeysHoweverManyThereAre(t *testing.T) {
	n := newNumbered()
	var all []string
	for i := range 5000 {
		all = append(all, fmt.Sprintf("%04d", i))
		n.put(fmt.Sprintf("%04d", i*2741%5000), "")
	}
	for _, limit := range []int{1, 7, kv.MaxScan} {
		p := n.Scan(kv.Range{After: "0099", Limit: limit})
		assert.Equal(t, strings.Join(all[100:100+limit], " "), keys(p), "a page must hold the first keys of its range, however many follow")
		assert.True(t, p.More)
	}
}

func TestAScanNeedsNoRoomForKeysThatItDoesNotShow(t *testing.T) {
	m := kv.NewMap()
	for i := range 100_000 {
		m.Apply(kv.Entry{Version: kv.Version(i + 1), Command: kv.Put(strconv.Itoa(i), nil)})
	}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	p := m.Scan(kv.Range{Limit: 10})
	runtime.ReadMemStats(&after)
	require.Len(t, p.Items, 10)
	require.Less(t, after.TotalAlloc-before.TotalAlloc, uint64(100<<10), "a page of ten keys has allocated this many bytes: it must not collect all 100,000")
}

func TestAPageHoldsAtMostMaxScanItems(t *testing.T) {
	n := newNumbered()
	for i := range kv.MaxScan + 1 {
		n.put(strings.Repeat("k", i%kv.MaxKey+1)+string(rune('a'+i/kv.MaxKey)), "")
	}
	for _, limit := range []int{0, kv.MaxScan, kv.MaxScan + 1} {
		p := n.Scan(kv.Range{Limit: limit})
		assert.Equal(t, kv.MaxScan, len(p.Items), "with the limit %d, a page must end at Range.Max", limit)
		assert.True(t, p.More)
	}
}

func TestAPageEndsOnceItHoldsMaxPageBytes(t *testing.T) {
	n := newNumbered()
	big := bytes.Repeat([]byte("x"), kv.MaxValue)
	const fit = (kv.MaxPage + kv.MaxValue - 1) / kv.MaxValue
	var all []string
	for i := range fit + 1 {
		all = append(all, string(rune('a'+i)))
		n.do(kv.Put(all[i], big))
	}
	first := n.Scan(kv.Range{})
	assert.Equal(t, strings.Join(all[:fit], " "), keys(first), "each value has MaxValue bytes, and a page must end once it holds MaxPage bytes")
	assert.True(t, first.More, "a page that MaxPage cuts short must set More")
	last := n.Scan(kv.Range{After: all[fit-1]})
	assert.Equal(t, all[fit], keys(last))
	assert.False(t, last.More)
}

// requireResult compares two results as text, so that a failure shows the status by its name.
func requireResult(t *testing.T, want, got kv.Result, why string) {
	t.Helper()
	require.Equal(t, fmt.Sprintf("%+v", want), fmt.Sprintf("%+v", got), why)
}
