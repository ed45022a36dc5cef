package locked_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strconv"
	"sync"
	"testing"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/02-concurrency/locked"
)

// each runs a test on both stores. With two stripes, some keys share a stripe and some do
// not.
func each(t *testing.T, test func(*testing.T, kv.Store)) {
	t.Run("Map", func(t *testing.T) { test(t, locked.NewMap()) })
	t.Run("Striped", func(t *testing.T) { test(t, locked.NewStriped(2)) })
}

// increment adds 1 to a decimal value. It is a callback for kv.Update.
func increment(old []byte) ([]byte, error) {
	n, err := strconv.Atoi(string(append([]byte("0"), old...)))
	return strconv.AppendInt(nil, int64(n+1), 10), err
}

func put(t *testing.T, s kv.Store, key, value string) kv.Version {
	t.Helper()
	r := do(t, s, kv.Put(key, []byte(value)))
	if r.Status != kv.Done {
		t.Fatalf("a put of %q has the status %v, want %v", key, r.Status, kv.Done)
	}
	return r.Version
}

func get(t *testing.T, s kv.Store, key string) string {
	t.Helper()
	it, err := s.Get(t.Context(), key)
	if err != nil {
		t.Fatalf("Get(%q): %v", key, err)
	}
	return string(it.Value)
}

func TestNoUpdateIsLost(t *testing.T) {
	each(t, func(t *testing.T, s kv.Store) {
		const goroutines, times = 8, 200
		var group sync.WaitGroup
		for range goroutines {
			group.Go(func() {
				for range times {
					if _, err := kv.Update(t.Context(), s, "counter", increment); err != nil {
						t.Errorf("incrementing the counter: %v", err)
					}
				}
			})
		}
		group.Wait()
		if got, want := get(t, s, "counter"), strconv.Itoa(goroutines*times); got != want {
			t.Errorf("after all increments, the counter is %q, want %q", got, want)
		}
	})
}

func TestAVersionIsNeverUsedTwice(t *testing.T) {
	each(t, func(t *testing.T, s kv.Store) {
		const goroutines, times = 8, 200
		versions := make([][]kv.Version, goroutines)
		var group sync.WaitGroup
		for g := range goroutines {
			group.Go(func() {
				for i := range times {
					r, err := s.Do(t.Context(), kv.Put(fmt.Sprint("key ", i%5), nil))
					if err != nil {
						t.Errorf("put %d of goroutine %d: %v", i, g, err)
					}
					versions[g] = append(versions[g], r.Version)
				}
			})
		}
		group.Wait()
		seen := map[kv.Version]bool{}
		for _, mine := range versions {
			if i := firstOutOfOrder(mine); i >= 0 {
				t.Errorf("a client got version %d after version %d: a client that has had its answer gets a greater version next time", mine[i], mine[i-1])
			}
			for _, v := range mine {
				if seen[v] {
					t.Errorf("two puts got version %d, want a new version for each", v)
				}
				seen[v] = true
			}
		}
		if len(seen) != goroutines*times {
			t.Errorf("the puts got %d different versions, want %d", len(seen), goroutines*times)
		}
		if last := kv.Version(goroutines * times); !seen[1] || !seen[last] {
			t.Errorf("version 1 was used: %t, version %d was used: %t, want both: the log has no gaps", seen[1], last, seen[last])
		}
	})
}

func TestAFailedConditionUsesUpAVersion(t *testing.T) {
	each(t, func(t *testing.T, s kv.Store) {
		first := put(t, s, "a", "1")
		r := do(t, s, kv.Put("a", []byte("2")).IfAbsent())
		if want := (kv.Result{Status: kv.Conflict, Version: first}); r != want {
			t.Errorf("a put if absent of a key that exists returns %+v, want %+v", r, want)
		}
		if got := put(t, s, "b", "3"); got != first+2 {
			t.Errorf("the put after a conflict gets version %d, want %d", got, first+2)
		}
	})
}

// A writer goes round the keys in order and sets each to the round number. So at any
// instant the values, in key order, are a run of n+1 followed by a run of n.
func TestAPageOfAScanIsOneInstant(t *testing.T) {
	each(t, func(t *testing.T, s kv.Store) {
		const keys = 10
		for k := range keys {
			put(t, s, fmt.Sprint(k), "0")
		}
		done := make(chan struct{})
		var group sync.WaitGroup
		group.Go(func() {
			for round := 1; ; round++ {
				for k := range keys {
					if _, err := s.Do(t.Context(), kv.Put(fmt.Sprint(k), fmt.Append(nil, round))); err != nil {
						t.Errorf("writing key %d in round %d: %v", k, round, err)
						return
					}
				}
				select {
				case <-done:
					return
				default:
				}
			}
		})
		for range 2000 {
			checkInstant(t, s, keys)
		}
		close(done)
		group.Wait()
	})
}

func checkInstant(t *testing.T, s kv.Store, keys int) {
	p := scan(t, s, kv.Range{})
	if len(p.Items) != keys {
		t.Fatalf("Scan returns %d keys, want %d: a page must hold the keys of all stripes", len(p.Items), keys)
	}
	if firstOutOfOrder(keysOf(p)) >= 0 {
		t.Fatalf("Scan returns the keys %q: the keys of all stripes must be sorted together", keysOf(p))
	}
	round := func(i int) int {
		n, err := strconv.Atoi(string(p.Items[i].Value))
		if err != nil {
			t.Fatalf("Scan returns the value %q for key %d, want the number of a round", p.Items[i].Value, i)
		}
		return n
	}
	for i := 1; i < keys; i++ {
		if round(i) > round(i-1) {
			t.Fatalf("key %d (round %d) is ahead of key %d (round %d), which is always written first: the page does not show one instant", i, round(i), i-1, round(i-1))
		}
	}
	if first, last := round(0), round(keys-1); first-last > 1 {
		t.Fatalf("the first key and the last are from rounds %d and %d, want at most one round between them: the page does not show one instant", first, last)
	}
}

func TestTwoPagesAreTwoInstants(t *testing.T) {
	each(t, func(t *testing.T, s kv.Store) {
		put(t, s, "a", "old")
		put(t, s, "b", "old")
		first := scan(t, s, kv.Range{Limit: 1})
		if !first.More {
			t.Fatal("a scan of two keys with a limit of 1 has More = false, want true")
		}

		put(t, s, "a", "new")
		put(t, s, "b", "new")

		second := scan(t, s, kv.Range{After: "a"})
		if got := string(first.Items[0].Value); got != "old" {
			t.Errorf("the first page shows a = %q, want %q", got, "old")
		}
		if got := string(second.Items[0].Value); got != "new" {
			t.Errorf("the second page shows b = %q, want %q, although b was never new while a was old", got, "new")
		}
	})
}

func TestStripesTogetherAnswerLikeOneMap(t *testing.T) {
	for _, stripes := range []int{1, 2, 7} {
		t.Run(fmt.Sprint(stripes), func(t *testing.T) { compare(t, locked.NewMap(), locked.NewStriped(stripes)) })
	}
}

func compare(t *testing.T, one, many kv.Store) {
	random := rand.New(rand.NewPCG(2, 2))
	for range 3000 {
		c := kv.Put(fmt.Sprint("k", random.IntN(300)), make([]byte, random.IntN(4)))
		if random.IntN(3) == 0 {
			c = kv.Delete(c.Key)
		}
		if random.IntN(3) == 0 {
			c = c.IfAbsent()
		}
		if want, got := do(t, one, c), do(t, many, c); got != want {
			t.Errorf("for %+v, the stripes answer %+v, and one map answers %+v", c, got, want)
		}
	}
	for range 300 {
		r := kv.Range{Prefix: fmt.Sprint("k", random.IntN(30)), Limit: random.IntN(20)}
		if random.IntN(2) == 0 {
			r.After = fmt.Sprint("k", random.IntN(300))
		}
		want, got := scan(t, one, r), scan(t, many, r)
		if !slices.Equal(keysOf(got), keysOf(want)) {
			t.Fatalf("for %+v, the stripes must list the same keys as one map:\ngot  %q\nwant %q", r, keysOf(got), keysOf(want))
		}
		if got.More != want.More {
			t.Fatalf("for %+v, More must say whether any keys follow: got %t, want %t", r, got.More, want.More)
		}
		if !reflect.DeepEqual(got, want) {
			t.Fatalf("the values and versions for %+v differ from one map's:\ngot  %+v\nwant %+v", r, got, want)
		}
	}
}

func TestStripesTogetherKeepTheLimitsOfAPage(t *testing.T) {
	one, many := locked.NewMap(), locked.NewStriped(3)
	for i := range kv.MaxScan + 10 {
		c := kv.Put(fmt.Sprintf("small %04d", i), nil)
		do(t, one, c)
		do(t, many, c)
	}
	for i := range 9 {
		c := kv.Put(fmt.Sprint("large ", i), make([]byte, kv.MaxValue))
		do(t, one, c)
		do(t, many, c)
	}
	for _, prefix := range []string{"small", "large", "small 000", ""} {
		want, got := scan(t, one, kv.Range{Prefix: prefix}), scan(t, many, kv.Range{Prefix: prefix})
		if got.More != want.More {
			t.Errorf("a scan of the prefix %q has More = %t, want %t", prefix, got.More, want.More)
		}
		if got, want := keysOf(got), keysOf(want); !slices.Equal(got, want) {
			t.Errorf("a scan of the prefix %q lists %s, want %s", prefix, outline(got), outline(want))
		}
	}
}

func do(t *testing.T, s kv.Store, c kv.Command) kv.Result {
	t.Helper()
	r, err := s.Do(t.Context(), c)
	if err != nil {
		t.Fatalf("Do on the key %q: %v", c.Key, err)
	}
	return r
}

func scan(t *testing.T, s kv.Store, r kv.Range) kv.Page {
	t.Helper()
	p, err := s.Scan(t.Context(), r)
	if err != nil {
		t.Fatalf("Scan(%+v): %v", r, err)
	}
	return p
}

func keysOf(p kv.Page) (keys []string) {
	for _, it := range p.Items {
		keys = append(keys, it.Key)
	}
	return keys
}

// outline describes a list of keys that may be too long to print.
func outline(keys []string) string {
	if len(keys) <= 10 {
		return fmt.Sprintf("%q", keys)
	}
	return fmt.Sprintf("%d keys from %q to %q", len(keys), keys[0], keys[len(keys)-1])
}

// firstOutOfOrder returns the index of the first element that is not greater than the previous one, or -1.
func firstOutOfOrder[T cmp.Ordered](s []T) int {
	for i := 1; i < len(s); i++ {
		if s[i] <= s[i-1] {
			return i
		}
	}
	return -1
}

// overtaken is a lock that forces a race: the first goroutine to ask for it has to wait while the
// function other runs.
type overtaken struct {
	sync.RWMutex
	other func()
}

func (l *overtaken) Lock() {
	if other := l.other; other != nil {
		l.other = nil
		other()
	}
	l.RWMutex.Lock()
}

func TestWhoIsOvertakenOnTheWayToTheLockGetsTheLaterVersion(t *testing.T) {
	for name, open := range map[string]func(locked.RWLocker) kv.Store{
		"Map": func(l locked.RWLocker) kv.Store { return locked.NewMapWith(l) },
		"Striped": func(l locked.RWLocker) kv.Store {
			return locked.NewStripedWith(1, func() locked.RWLocker { return l })
		},
	} {
		t.Run(name, func(t *testing.T) {
			lock := new(overtaken)
			s := open(lock)
			lock.other = func() {
				if got := put(t, s, "a", "fast"); got != 1 {
					t.Errorf("the put that overtakes gets version %d, want 1", got)
				}
			}
			if got := put(t, s, "a", "slow"); got != 2 {
				t.Errorf("the put that is overtaken gets version %d, want 2", got)
			}
			if got := get(t, s, "a"); got != "slow" {
				t.Errorf("after both puts, the key holds %q, want %q", got, "slow")
			}
		})
	}
}

// noted is a lock that records each time it is taken.
type noted struct {
	sync.RWMutex
	number int
	notes  *[]string
}

func (l *noted) RLock()   { *l.notes = append(*l.notes, fmt.Sprint("take ", l.number)) }
func (l *noted) RUnlock() { *l.notes = append(*l.notes, "free") }

func TestAScanTakesTheLocksInOneOrder(t *testing.T) {
	var notes []string
	n := 0
	s := locked.NewStripedWith(3, func() locked.RWLocker {
		n++
		return &noted{number: n, notes: &notes}
	})
	for _, r := range []kv.Range{{}, {Prefix: "z"}, {After: "a", Limit: 1}} {
		notes = nil
		scan(t, s, r)
		if want := []string{"take 1", "take 2", "take 3", "free", "free", "free"}; !slices.Equal(notes, want) {
			t.Errorf("a scan must take all read locks, from the first to the last, before it frees any; for %+v:\ngot  %q\nwant %q", r, notes, want)
		}
	}
}

// besieged is a stripe's lock that runs a write just before each RLock, and just after each RUnlock.
type besieged struct {
	sync.RWMutex
	write func(value string)
}

func (l *besieged) RLock() {
	l.write("locked")
	l.RWMutex.RLock()
}

func (l *besieged) RUnlock() {
	l.RWMutex.RUnlock()
	l.write("after you released its lock")
}

func TestAScanReadsOnlyWhileItHoldsTheLocks(t *testing.T) {
	lock := new(besieged)
	s := locked.NewStripedWith(1, func() locked.RWLocker { return lock })
	lock.write = func(value string) { put(t, s, "a", value) }
	lock.write("before you took its lock")

	p := scan(t, s, kv.Range{})
	if len(p.Items) != 1 {
		t.Fatalf("Scan returns the keys %q, want the store's one key", keysOf(p))
	}
	if when := string(p.Items[0].Value); when != "locked" {
		t.Fatalf("The page shows a stripe as it was %s. A writer can get in then, so read the stripes while you hold the locks.", when)
	}
}

func TestBadRequestsAreRefusedAndChangeNothing(t *testing.T) {
	each(t, func(t *testing.T, s kv.Store) {
		if _, err := s.Get(t.Context(), ""); !errors.Is(err, kv.ErrInvalid) {
			t.Errorf("a get of the empty key: got error %v, want ErrInvalid", err)
		}
		if _, err := s.Do(t.Context(), kv.Put("a", make([]byte, kv.MaxValue+1))); !errors.Is(err, kv.ErrInvalid) {
			t.Errorf("a put of too large a value: got error %v, want ErrInvalid", err)
		}
		if _, err := s.Do(t.Context(), kv.Command{Key: "a"}); !errors.Is(err, kv.ErrInvalid) {
			t.Errorf("a command without an operation: got error %v, want ErrInvalid", err)
		}
		if _, err := s.Scan(t.Context(), kv.Range{Limit: -1}); !errors.Is(err, kv.ErrInvalid) {
			t.Errorf("Scan must check its range, and refuse a negative limit: got error %v, want ErrInvalid", err)
		}
		if got := put(t, s, "a", "1"); got != 1 {
			t.Errorf("the first put after the refusals gets version %d, want 1", got)
		}
	})
}

// Two goroutines read 10 and both write 11. Every call takes the lock, so the race detector finds
// nothing. The bug is that the read and the write are separate operations.
func Example_lostUpdate() {
	ctx, s := context.Background(), locked.NewMap()
	s.Do(ctx, kv.Put("visits", []byte("10")))
	mine, _ := s.Get(ctx, "visits")
	yours, _ := s.Get(ctx, "visits")

	next, _ := increment(mine.Value)
	s.Do(ctx, kv.Put("visits", next))
	next, _ = increment(yours.Value)
	s.Do(ctx, kv.Put("visits", next))

	it, _ := s.Get(ctx, "visits")
	fmt.Printf("two more visits than 10: %s\n", it.Value)
	// Output: two more visits than 10: 11
}

// With a condition, the second writer gets a conflict, reads again and counts correctly.
func Example_noLostUpdate() {
	ctx, s := context.Background(), locked.NewMap()
	s.Do(ctx, kv.Put("visits", []byte("10")))
	mine, _ := s.Get(ctx, "visits")
	yours, _ := s.Get(ctx, "visits")

	next, _ := increment(mine.Value)
	r, _ := s.Do(ctx, kv.Put("visits", next).IfVersion(mine.Version))
	fmt.Println("mine:", r.Status)
	next, _ = increment(yours.Value)
	r, _ = s.Do(ctx, kv.Put("visits", next).IfVersion(yours.Version))
	fmt.Println("yours:", r.Status)
	kv.Update(ctx, s, "visits", increment) // Update reads again and retries

	it, _ := s.Get(ctx, "visits")
	fmt.Printf("two more visits than 10: %s\n", it.Value)
	// Output:
	// mine: done
	// yours: conflict
	// two more visits than 10: 12
}

func TestStripesHaveMoreIfAnyOfThemHas(t *testing.T) {
	keys := []string{"a", "b", "c", "d"} // each of the two stripes gets two
	for i, first := range keys {
		for _, second := range keys[i+1:] {
			s := locked.NewStriped(2)
			put(t, s, first, "")
			put(t, s, second, "")
			if !scan(t, s, kv.Range{Limit: 1}).More {
				t.Fatalf("the page ends with %q, and %q follows, so More must be set, but it is false", first, second)
			}
		}
	}
}
