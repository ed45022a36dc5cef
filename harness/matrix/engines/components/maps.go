package components

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"strings"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/01-map/store"
	"zeyrho/steps/02-concurrency/codec"
	"zeyrho/steps/02-concurrency/locked"
)

// someKeys are prefixes of each other, or mean something in a URL.
var someKeys = []string{"a", "ab", "abc", "ac", "b", "b/", "b//c", "b c", "b+c", "b&c=d", "%2F", "?", "#", ".", "..", "ü", "z"}

func plainMap(r *round) {
	r.tell("the store of step 01")
	s, m := store.Open(), newNaiveMap()
	r.likeAMap(s, m)
	if r.n == 0 {
		r.fullPages(s, m)
	}
}

func lockedMaps(r *round) {
	m, stripes := newNaiveMap(), r.n%6
	if stripes == 0 {
		r.tell("a map with one lock")
		r.likeAMap(locked.NewMap(), m)
		return
	}
	r.tell("a map of %d stripes", stripes)
	s := locked.NewSharded(stripes)
	r.likeAMap(s, m)
	if r.n == 3 {
		r.fullPages(s, m)
	}
}

// likeAMap has one goroutine use an empty store.
func (r *round) likeAMap(s kv.Store, m *naiveMap) {
	for range 80 {
		r.write(s, m, m.command(r, someKeys...))
		r.read(s, m)
	}
	r.badCalls(s)
	r.write(s, m, kv.Put(strings.Repeat("k", kv.MaxKey), nil))
}

func (r *round) write(s kv.Store, m *naiveMap, c kv.Command) {
	r.tell("%s", words(c))
	r.same(words(c), outcome(s.Do(context.Background(), c)), outcome(m.do(c), nil))
}

// read draws a get or a scan.
func (r *round) read(s kv.Store, m *naiveMap) {
	if r.oneIn(2) {
		r.scan(s, m, kv.Range{Prefix: pick(r, "", "", "a", "b", "b ", "b+", "b&"), After: pick(r, "", pick(r, someKeys...)), Limit: r.IntN(6)})
		return
	}
	r.get(s, m, pick(r, someKeys...))
}

func (r *round) get(s kv.Store, m *naiveMap, key string) {
	got, err := s.Get(context.Background(), key)
	r.must(fmt.Sprintf("get %q", key), err)
	want := m.items[key]
	want.Key = key
	r.sameItem("a get", got, want)
}

func (r *round) scan(s kv.Store, m *naiveMap, rg kv.Range) {
	what := fmt.Sprintf("a scan of prefix %q after %q with limit %d", rg.Prefix, rg.After, rg.Limit)
	got, err := s.Scan(context.Background(), rg)
	r.must(what, err)
	want := m.scan(rg)
	for i := range min(len(got.Items), len(want.Items)) {
		r.sameItem(what, got.Items[i], want.Items[i])
	}
	r.need(len(got.Items) == len(want.Items), "%s shows %d keys, but should show %d", what, len(got.Items), len(want.Items))
	r.need(got.More == want.More, "%s shows the right %d keys, but More is %v", what, len(got.Items), got.More)
}

func (r *round) sameItem(what string, got, want kv.Item) {
	if got.Key != want.Key || got.Version != want.Version || !bytes.Equal(got.Value, want.Value) {
		r.need(false, "%s shows %.20q = %.20q at version %d, but should show %.20q = %.20q at version %d",
			what, got.Key, got.Value, got.Version, want.Key, want.Value, want.Version)
	}
	r.need(got.Exists() == (got.Value != nil), "%s shows %.20q at version %d, but a value must be nil exactly if its key is absent", what, got.Key, got.Version)
}

// tooLarge is a value with one byte too many. Nobody may change it.
var tooLarge = make([]byte, kv.MaxValue+1)

// badCalls asks for things that can never succeed. The next write shows if one took a version.
func (r *round) badCalls(s kv.Store) {
	ctx := context.Background()
	refused := func(what string, err error) {
		r.need(errors.Is(err, kv.ErrInvalid), "%s must be refused as invalid, but the error is: %v", what, err)
	}
	for _, key := range []string{"", "\xff", strings.Repeat("k", kv.MaxKey+1)} {
		_, err := s.Get(ctx, key)
		refused(fmt.Sprintf("a get of %.8q (%d bytes)", key, len(key)), err)
		_, err = s.Do(ctx, kv.Delete(key))
		refused(fmt.Sprintf("a delete of %.8q (%d bytes)", key, len(key)), err)
	}
	_, err := s.Do(ctx, kv.Put("a", tooLarge))
	refused("a value of 1 MiB and one byte", err)
	_, err = s.Do(ctx, kv.Command{Key: "a"})
	refused("a command that is neither a put nor a delete", err)
	_, err = s.Scan(ctx, kv.Range{Limit: -1})
	refused("a scan with the limit -1", err)
}

// fullPages scans more keys, and then more bytes, than fit on a page.
func (r *round) fullPages(s kv.Store, m *naiveMap) {
	for i := range kv.MaxScan + 1 {
		r.write(s, m, kv.Put(fmt.Sprintf("many%04d", i), nil))
	}
	for _, rg := range []kv.Range{{}, {Limit: kv.MaxScan + 1}, {Prefix: "many", After: "many0000"}} {
		r.scan(s, m, rg)
	}
	for i, size := range []int{kv.MaxValue, kv.MaxValue, kv.MaxValue, kv.MaxValue, kv.MaxValue - 1, 1, 1} {
		r.write(s, m, kv.Put(fmt.Sprint("large", i), tooLarge[:size]))
	}
	r.scan(s, m, kv.Range{Prefix: "large"})
	r.scan(s, m, kv.Range{Prefix: "large", After: "large0"})
}

// encodings encodes commands, and decodes their bytes: whole, changed, shorter and longer.
func encodings(r *round) {
	r.tell("commands are encoded and decoded")
	m := newNaiveMap()
	for range 10 {
		c := m.command(r, someKeys...)
		if c.If.Checked && r.oneIn(2) {
			c.If.Version = kv.Version(r.Uint64())
		}
		b := codec.Append(nil, c)
		buffer := bytes.Clone(b)
		got, err := codec.Decode(buffer)
		r.must("decoding "+words(c), err)
		clear(buffer) // the command must not share it
		r.same("decoding "+words(c), words(got), words(c))
		r.need(got.Op != kv.OpPut || got.Value != nil, "decoding %s gives a nil value, which stands for an absent key", words(c))

		r.decodeStrictly(append(bytes.Clone(b), 0), words(c)+" with a byte added")
		for at := range min(len(b), 24) {
			r.decodeStrictly(b[:at], fmt.Sprintf("%s, cut to %d bytes,", words(c), at))
			changed := bytes.Clone(b)
			changed[at] ^= pick[byte](r, 1, 2, 3, 0x80)
			r.decodeStrictly(changed, fmt.Sprintf("%s, with byte %d changed to %d,", words(c), at, changed[at]))
		}
	}
}

func (r *round) decodeStrictly(b []byte, what string) {
	c, err := codec.Decode(b)
	if err != nil {
		r.need(errors.Is(err, codec.ErrMalformed) && !errors.Is(err, kv.ErrInvalid), "the encoding of %s must be refused with ErrMalformed alone, but the error is: %v", what, err)
		return
	}
	sound := c.Check() == nil && (c.If.Checked || c.If.Version == 0)
	r.need(sound && bytes.Equal(codec.Append(nil, c), b), "the encoding of %s is accepted as %s, but no valid command has those bytes", what, words(c))
}
