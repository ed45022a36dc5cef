package kv_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"zeyrho/steps/01-map/kv"
)

// model is a naive reference implementation of the map: a sorted slice. The test compares it with
// kv.Map on thousands of random commands.
type model []kv.Item

func (m model) find(key string) (int, bool) {
	return slices.BinarySearchFunc(m, key, func(it kv.Item, key string) int {
		return strings.Compare(it.Key, key)
	})
}

func (m *model) apply(e kv.Entry) kv.Result {
	c := e.Command
	i, found := m.find(c.Key)
	var at kv.Version
	if found {
		at = (*m)[i].Version
	}
	if c.If.Checked && c.If.Version != at {
		return kv.Result{Status: kv.Conflict, Version: at}
	}
	if c.Op == kv.OpDelete && !found {
		return kv.Result{Status: kv.NotFound}
	}
	if found {
		*m = slices.Delete(*m, i, i+1)
	}
	if c.Op == kv.OpPut {
		*m = slices.Insert(*m, i, kv.Item{Key: c.Key, Value: slices.Clone(c.Value), Version: e.Version})
	}
	return kv.Result{Status: kv.Done, Version: e.Version}
}

func (m model) scan(r kv.Range) kv.Page {
	var p kv.Page
	for _, it := range m {
		if it.Key <= r.After || !strings.HasPrefix(it.Key, r.Prefix) {
			continue
		}
		if r.Limit > 0 && len(p.Items) == r.Limit {
			return kv.Page{Items: p.Items, More: true}
		}
		p.Items = append(p.Items, it)
	}
	return p
}

// describePage returns a page as text, in which a nil slice and an empty one look the same.
func describePage(p kv.Page) string { return fmt.Sprintf("%+v", p) }

// randomKey returns one of only a few keys, so that commands collide.
func randomKey(r *rand.Rand) string {
	return []string{"a", "ab", "abc", "b", "ba", "c", "é", "\x00"}[r.IntN(8)]
}

func randomEntry(r *rand.Rand, last kv.Version) kv.Entry {
	c := kv.Put(randomKey(r), []byte(fmt.Sprint(r.IntN(100))))
	if r.IntN(3) == 0 {
		c = kv.Delete(c.Key)
	}
	switch r.IntN(4) {
	case 0:
		c = c.IfAbsent()
	case 1: // a recent version, so the condition often holds
		c = c.IfVersion(last - min(last, kv.Version(r.IntN(8))))
	}
	return kv.Entry{Version: last + 1 + kv.Version(r.IntN(2)), Command: c}
}

func TestTheMapDoesWhatTheModelDoes(t *testing.T) {
	for seed := range uint64(200) {
		r := rand.New(rand.NewPCG(seed, 0))
		real, model := kv.NewMap(), model{}
		for range 100 {
			e := randomEntry(r, real.Applied())
			wantEqual(t, real.Apply(e), model.apply(e), fmt.Sprintf("seed %d: the result of the entry %+v differs from the model's", seed, e))
			wantEqual(t, real.Applied(), e.Version, "Applied must return the version of the last entry")
			wantEqual(t, real.Len(), len(model), "Len must count the keys")

			asked := kv.Range{Prefix: []string{"", "a", "b", "é"}[r.IntN(4)], Limit: r.IntN(4)}
			if r.IntN(2) == 0 {
				asked.After = randomKey(r)
			}
			wantEqual(t, describePage(real.Scan(asked)), describePage(model.scan(asked)), fmt.Sprintf("seed %d: after the entry %+v, a scan of %+v differs from the model's", seed, e, asked))
		}
	}
}

// All later steps rely on determinism: a replayed journal, a follower and a process that is catching up
// all get the same map, because they apply the same commands.
func TestTheSameEntriesGiveTheSameMap(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	first, second := kv.NewMap(), kv.NewMap()
	var log []kv.Entry
	for range 500 {
		e := randomEntry(r, first.Applied())
		log = append(log, e)
		first.Apply(e)
	}
	for _, e := range log {
		second.Apply(e)
	}
	wantEqual(t, second.Applied(), first.Applied())
	wantEqual(t, second.Scan(kv.Range{}), first.Scan(kv.Range{}))
}
