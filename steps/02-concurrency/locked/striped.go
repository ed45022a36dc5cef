package locked

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"sync/atomic"

	"zeyrho/steps/01-map/kv"
)

// Striped is a kv.Store in memory that uses lock striping: it is made of several maps, the
// stripes, with a lock each. Each key belongs to one stripe, and writers to different
// stripes do not wait for each other. It pays off when many cores write many keys, and only
// then: this package's benchmarks measure the gain.
//
// Invariants:
//   - A key's stripe never changes, so all commands on that key take the same lock.
//   - A command takes its version from the counter and is applied while it holds its
//     stripe's lock. So each stripe applies its entries in version order, as kv.Map requires.
//     If a command took its version before the lock, a higher version could be applied first.
//   - The counter never gives out a number twice, so versions are unique across the store.
//     A command that begins after another has ended gets a higher number.
//   - While all the locks are held, every version that was given out has been applied. The
//     stripes together then hold the log up to the counter, without a gap. That is the
//     instant that a page of a scan shows.
//
// One guarantee is weaker than with a single lock. Version 5 in one stripe can become
// visible a moment before version 4 in another. The two commands run at the same time, and
// each key on its own is in the right order. The store promises no more than that: two Gets
// in a row are no substitute for a Scan.
type Striped struct {
	last    atomic.Uint64 // the last version handed out
	stripes []stripe
}

type stripe struct {
	lock RWLocker
	m    *kv.Map
}

// NewStriped returns an empty store of n stripes. It panics if n is less than 1.
func NewStriped(n int) *Striped {
	return NewStripedWith(n, func() RWLocker { return new(sync.RWMutex) })
}

// NewStripedWith returns an empty store of n stripes, each guarded by a lock of
// its own from newLock.
func NewStripedWith(n int, newLock func() RWLocker) *Striped {
	if n < 1 {
		panic("locked: a store needs at least one stripe")
	}
	s := &Striped{stripes: make([]stripe, n)}
	for i := range s.stripes {
		s.stripes[i] = stripe{newLock(), kv.NewMap()}
	}
	return s
}

// stripe returns the stripe that holds key, chosen by the key's FNV-1a hash. A hostile client
// can choose keys that all fall in one stripe. Where that matters, use hash/maphash with a
// random seed. Here the same keys always share a lock, so that a run can be repeated.
func (s *Striped) stripe(key string) *stripe {
	h := uint32(2166136261)
	for i := range len(key) {
		h = (h ^ uint32(key[i])) * 16777619
	}
	return &s.stripes[h%uint32(len(s.stripes))]
}

// Get implements kv.Store.
func (s *Striped) Get(_ context.Context, key string) (kv.Item, error) {
	if err := kv.CheckKey(key); err != nil {
		return kv.Item{}, err
	}
	st := s.stripe(key)
	st.lock.RLock()
	defer st.lock.RUnlock()
	return st.m.Get(key), nil
}

// Do implements kv.Store: it gives the command the next version and applies it, both under its stripe's lock.
func (s *Striped) Do(_ context.Context, c kv.Command) (kv.Result, error) {
	if err := c.Check(); err != nil {
		return kv.Result{}, err
	}
	st := s.stripe(c.Key)
	st.lock.Lock()
	defer st.lock.Unlock()
	return st.m.Apply(kv.Entry{Version: kv.Version(s.last.Add(1)), Command: c}), nil
}

// merge combines the stripes' pages into one sorted page within the limits of r.
func merge(pages []kv.Page, r kv.Range) kv.Page {
	count := 0
	for _, p := range pages {
		count += len(p.Items)
	}
	var all kv.Page
	all.Items = slices.Grow(all.Items, count)
	for _, p := range pages {
		all.Items = append(all.Items, p.Items...)
		all.More = all.More || p.More
	}
	slices.SortFunc(all.Items, func(a, b kv.Item) int { return cmp.Compare(a.Key, b.Key) })
	return truncate(all, r)
}

// truncate shortens the merged page p to the limits of one page. The result has no gaps. A stripe omits keys only
// if its earlier keys already fill a page, so the shortened page always ends before the first omitted key.
func truncate(p kv.Page, r kv.Range) kv.Page {
	size := 0
	for i, it := range p.Items {
		if i == r.Max() || size >= kv.MaxPage {
			return kv.Page{Items: p.Items[:i], More: true}
		}
		size += len(it.Value)
	}
	return p
}
