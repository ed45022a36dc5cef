package kv_test

import (
	"bytes"
	"fmt"
	"runtime"
	"strconv"
	"strings"
	"testing"

	"zeyrho/steps/01-map/kv"
)

// numbered wraps a map, and gives each command that it applies the next version.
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
	if again <= seen {
		t.Fatalf("a key was put at version %d, deleted and put again. It must get the version of its new entry, but it got %d", seen, again)
	}

	r := n.do(kv.Put("k", []byte("mine")).IfVersion(seen))
	wantEqual(t, r, kv.Result{Status: kv.Conflict, Version: again}, "a key was deleted and put again, so its old version must not match")
	wantEqual(t, string(n.Get("k").Value), "same", "a refused put must leave the value alone")
}

func TestTheVersionOfAKeyIsThatOfItsLastPut(t *testing.T) {
	n := newNumbered()
	n.put("a", "1")
	n.put("b", "1")
	n.put("a", "2")
	wantEqual(t, n.Get("a"), kv.Item{Key: "a", Value: []byte("2"), Version: 3}, "entries 1 and 3 put the key a")
	wantEqual(t, n.Get("b"), kv.Item{Key: "b", Value: []byte("1"), Version: 2}, "entry 2 put the key b")
	wantEqual(t, n.Applied(), 3, "Applied must return the version of the last entry")
	wantEqual(t, n.Len(), 2, "Len must count the keys a and b")
}

func TestMissingAndEmptyDiffer(t *testing.T) {
	n := newNumbered()
	n.do(kv.Put("empty", nil))
	if n.Get("empty").Value == nil {
		t.Fatal("an empty value must not be stored as nil, which stands for an absent key")
	}
	wantEqual(t, n.Get("empty"), kv.Item{Key: "empty", Value: []byte{}, Version: 1})
	wantEqual(t, n.Get("empty").Exists(), true, "a key with an empty value exists")
	wantEqual(t, n.Get("missing"), kv.Item{Key: "missing"})
	wantEqual(t, n.Get("missing").Exists(), false, "a key that was never put does not exist")
	wantEqual(t, keys(n.Scan(kv.Range{})), "empty", "a scan must list a key whose value is empty")
}

func TestNobodyChangesTheMapThroughASlice(t *testing.T) {
	n := newNumbered()
	given := []byte("value")
	n.do(kv.Put("k", given))
	given[0] = '!'
	wantEqual(t, string(n.Get("k").Value), "value", "after a put, the caller changed its own slice, and the stored value changed too: Apply must keep a copy")

	_ = append(n.Get("k").Value[:0], "other"...)
	wantEqual(t, string(n.Get("k").Value), "value", "a caller changed the slice that Get returned, and the stored value changed too: Get must return a copy")

	scanned := n.Scan(kv.Range{}).Items[0].Value
	scanned[2] = '!'
	wantEqual(t, string(n.Get("k").Value), "value", "a caller changed a slice that Scan returned, and the stored value changed too: Scan must return copies")

	kept := n.Get("k").Value
	n.put("k", "later")
	wantEqual(t, string(n.Get("k").Value), "later", "a put must replace the value")
	wantEqual(t, string(kept), "value", "the map has reused a slice that Get returned")
	wantEqual(t, string(scanned), "va!ue", "the map has changed a slice that Scan returned")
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
			wantEqual(t, n.do(test.command), test.want, `the map holds only the key "there", at version 1, so this `+test.name+" must be refused, with the version that its key has now")
			wantEqual(t, n.Applied(), 2, "a refused entry must use up its version too")
			wantEqual(t, n.Scan(kv.Range{}).Items, []kv.Item{there}, "a refused command must leave the keys alone")
		})
	}
}

func TestAConditionThatHoldsIsNoHindrance(t *testing.T) {
	n := newNumbered()
	wantEqual(t, n.do(kv.Put("k", nil).IfAbsent()), kv.Result{Status: kv.Done, Version: 1}, "a put if absent, of a new key")
	wantEqual(t, n.do(kv.Put("k", nil).IfVersion(1)), kv.Result{Status: kv.Done, Version: 2}, "a put if 1, of a key that entry 1 has set")
	wantEqual(t, n.do(kv.Delete("k").IfVersion(2)), kv.Result{Status: kv.Done, Version: 3}, "a delete if 2, of a key that entry 2 has set")
	wantEqual(t, n.Len(), 0, "a delete must remove its key from the map")
}

func TestAnEntryIsNotAppliedTwiceNorOutOfOrder(t *testing.T) {
	m := kv.NewMap()
	m.Apply(kv.Entry{Version: 5, Command: kv.Put("k", []byte("5"))})
	for _, v := range []kv.Version{5, 4, 0} {
		wantPanic(t, func() { m.Apply(kv.Entry{Version: v, Command: kv.Put("k", nil)}) }, fmt.Sprintf("entry %d comes after entry 5, so Apply must panic", v))
	}
	wantEqual(t, m.Applied(), 5, "Apply must panic before it changes anything")
	wantEqual(t, string(m.Get("k").Value), "5", "a late entry has changed the value")
	wantEqual(t, m.Apply(kv.Entry{Version: 9, Command: kv.Delete("k")}), kv.Result{Status: kv.Done, Version: 9}, "gaps are allowed")
}

func TestACommandWithoutAnOpIsNoticed(t *testing.T) {
	wantPanic(t, func() { newNumbered().do(kv.Command{Key: "k"}) }, "Apply must panic if the op is neither put nor delete")
}

func TestAScanIsSortedByBytes(t *testing.T) {
	n := newNumbered()
	for _, k := range strings.Fields("é b a10 a a2 Z ~ 日本") {
		n.put(k, k)
	}
	wantEqual(t, keys(n.Scan(kv.Range{})), "Z a a10 a2 b ~ é 日本", "the keys of a page must be sorted")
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
			wantEqual(t, keys(p), test.want, fmt.Sprintf("a scan of %+v must list the keys that have the prefix and are greater than After, up to the limit", test.r))
			wantEqual(t, p.More, test.more, fmt.Sprintf("More must say whether the range has keys after %q", keys(p)))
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
			if len(p.Items) > r.Limit {
				t.Fatalf("a page has %d items, but the limit is %d", len(p.Items), r.Limit)
			}
			all = append(all, keys(p))
			r.After, more = p.Items[len(p.Items)-1].Key, p.More
		}
		wantEqual(t, strings.Join(all, " "), "a b c d e", fmt.Sprintf("pages of %d keys must add up to all keys", r.Limit))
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
		wantEqual(t, keys(p), strings.Join(all[100:100+limit], " "), "a page must hold the first keys of its range, however many follow")
		wantEqual(t, p.More, true, "a page must set More if keys follow it")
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
	wantEqual(t, len(p.Items), 10, "a page must hold as many keys as the limit allows")
	if allocated := after.TotalAlloc - before.TotalAlloc; allocated >= 100<<10 {
		t.Fatalf("a page of ten keys has allocated %d bytes: Scan must not collect all 100,000 keys", allocated)
	}
}

func TestAPageHoldsAtMostMaxScanItems(t *testing.T) {
	n := newNumbered()
	for i := range kv.MaxScan + 1 {
		n.put(strings.Repeat("k", i%kv.MaxKey+1)+string(rune('a'+i/kv.MaxKey)), "")
	}
	for _, limit := range []int{0, kv.MaxScan, kv.MaxScan + 1} {
		p := n.Scan(kv.Range{Limit: limit})
		wantEqual(t, len(p.Items), kv.MaxScan, fmt.Sprintf("with the limit %d, a page must end at Range.Max", limit))
		wantEqual(t, p.More, true, "a page must set More if keys follow it")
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
	wantEqual(t, keys(first), strings.Join(all[:fit], " "), "each value has MaxValue bytes, and a page must end once it holds MaxPage bytes")
	wantEqual(t, first.More, true, "a page that MaxPage cuts short must set More")
	last := n.Scan(kv.Range{After: all[fit-1]})
	wantEqual(t, keys(last), all[fit], "the next page must hold the key that did not fit")
	wantEqual(t, last.More, false, "the last page must not set More")
}
