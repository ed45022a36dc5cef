package fence_test

import (
	"context"
	"errors"
	"fmt"
	"math"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/internal/fence"
)

// These explanations appear in failure messages. They say why the guard must accept or refuse a command.
const (
	noneHigher = "The guard has seen no higher token."
	sameHolder = "A holder may write as often as it likes, and its token stays the same."
	lostToBob  = "Token 15 shows that the holder of 14 has lost the lock."
)

func TestAnEarlierHolderIsRefused(t *testing.T) {
	p := newPoster()
	p.send(t, 14, put("hero", "Antony"), "done", noneHigher)
	p.send(t, 15, put("hero", "Romeo"), "done", noneHigher)
	p.send(t, 14, put("hero", "Antony"), stale, lostToBob)
	p.send(t, 14, put("hero", "Antony"), stale, "Being refused once doesn't bring the lock back.")
	p.send(t, 3, put("hero", "Macbeth"), stale, "Token 3 is older still, although the guard has never seen it.")
	p.send(t, 14, put("hero", "Antony"), stale, "The refusal of token 3 must not make the guard forget 15.")
	p.send(t, 15, put("hero", "Tybalt"), "done", "Refusing the others must not shut out the holder.")
}

func TestTheLatestHolderWritesAsOftenAsItLikes(t *testing.T) {
	p := newPoster()
	for _, token := range []kv.Version{1, 2, 9, 10, 1 << 40, math.MaxUint64} {
		p.send(t, token, put("hero", "Romeo"), "done", noneHigher+" Tokens grow by any amount.")
		p.send(t, token, put("heroine", "Juliet"), "done", sameHolder)
		p.send(t, token, kv.Delete("hero"), "done", sameHolder)
		if token > 1 {
			p.send(t, token-1, put("hero", "Antony"), stale, "The guard has seen a higher token.")
		}
	}
	newPoster().send(t, 1, put("hero", "Hamlet"), "done", "This is a new guard, of another store. It has seen no token.")
}

func TestOneFenceCoversEveryKey(t *testing.T) {
	p := newPoster()
	p.send(t, 15, put("hero", "Romeo"), "done", noneHigher)
	p.send(t, 14, put("heroine", "Cleopatra"), stale, lostToBob+" That holds for every key.")
	p.send(t, 14, put("heroine", "Cleopatra").IfAbsent(), stale, lostToBob+" A condition that holds doesn't change that.")
	p.send(t, 14, kv.Delete("hero"), stale, lostToBob+" A delete is a write too.")
	p.send(t, 16, kv.Delete("hero"), "done", noneHigher)
	p.send(t, 15, put("hero", "Romeo"), stale, "The key is gone, but the guard has still seen token 16.")
}

func TestATokenCountsEvenIfItsCommandFails(t *testing.T) {
	const passOn = "That is the store's answer, and the guard passes it on."
	const counts = lostToBob + " It doesn't matter whether its command succeeded."

	p := newPoster()
	p.send(t, 14, put("hero", "Antony"), "done", noneHigher)
	p.send(t, 15, put("hero", "Romeo").IfAbsent(), "conflict", passOn)
	p.send(t, 14, put("heroine", "Cleopatra"), stale, counts)

	p = newPoster()
	p.send(t, 15, kv.Delete("hero"), "not found", passOn)
	p.send(t, 14, put("hero", "Antony"), stale, counts)

	for want, failure := range map[string]error{"kv.ErrUnknown": kv.ErrUnknown, "kv.ErrOverloaded": kv.ErrOverloaded} {
		p = newPoster()
		p.carryOut = func(context.Context, kv.Command) (kv.Result, error) { return kv.Result{}, failure }
		p.send(t, 15, put("hero", "Romeo"), want, passOn)
		p.carryOut = p.Store.Do
		p.send(t, 14, put("hero", "Antony"), stale, counts)
		p.send(t, 15, put("hero", "Romeo"), "done", "The holder may try again after an error.")
	}
}

func TestTheStoreGetsTheCommandOnceAndItsAnswerComesBack(t *testing.T) {
	p := newPoster()
	ctx, giveUp := context.WithCancel(t.Context())
	defer giveUp()
	calls, want := 0, kv.Result{Status: kv.Done, Version: 77}
	p.carryOut = func(ctx context.Context, _ kv.Command) (kv.Result, error) {
		calls++
		giveUp()
		if ctx.Err() == nil {
			t.Error("The caller has given up, but the store cannot tell. Pass ctx on.")
		}
		return want, nil
	}

	got, err := p.guard.Do(ctx, 14, put("hero", "Antony"))
	if calls != 1 {
		t.Fatalf("The store gets the command %d times, and must get it once.", calls)
	}
	if got != want || err != nil {
		t.Fatalf("The store answers “%v, version %d”, but you return “%s, version %d”.", want.Status, want.Version, outcome(got, err), got.Version)
	}
}

// signed returns a put whose value is its token.
func signed(token kv.Version) kv.Command { return put("hero", strconv.FormatUint(uint64(token), 10)) }

// arrivals watches the tokens of the puts that reach the store (see signed), and records the first that comes
// after a higher one.
type arrivals struct {
	mu          sync.Mutex
	last        uint64
	late, after uint64 // the late token and the higher one before it; 0 if all came in order
}

func (a *arrivals) note(c kv.Command) {
	token, _ := strconv.ParseUint(string(c.Value), 10, 64) // cannot fail: the value comes from signed
	a.mu.Lock()
	defer a.mu.Unlock()
	if token < a.last && a.late == 0 {
		a.late, a.after = token, a.last
	}
	a.last = token
}

// letOthersRun yields often enough for every other goroutine to finish or block, provided that GOMAXPROCS is
// 1. A correct guard passes the tests however far they get.
func letOthersRun() {
	for range 1000 {
		runtime.Gosched()
	}
}

func TestAPauseAfterTheCheckDoesNoHarm(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	for _, others := range [][]kv.Version{{15}, {16, 15}, {14, 15}} {
		pauseAWrite(t, newPoster(), "first", others)

		p := newPoster()
		p.send(t, 14, signed(14), "done", noneHigher)
		pauseAWrite(t, p, "second", others)
	}
}

// pauseAWrite holds up a write with token 14 on its way to the store, while writes with the other tokens arrive.
func pauseAWrite(t *testing.T, p *poster, which string, others []kv.Version) {
	var seen arrivals
	var paused atomic.Bool
	wake := make(chan struct{})
	p.carryOut = func(ctx context.Context, c kv.Command) (kv.Result, error) {
		if paused.CompareAndSwap(false, true) {
			<-wake
		}
		seen.note(c)
		return p.Store.Do(ctx, c)
	}

	tokens := append([]kv.Version{14}, others...)
	answers := make([]string, len(tokens))
	var clients sync.WaitGroup
	for i, token := range tokens {
		clients.Go(func() { answers[i] = outcome(p.guard.Do(t.Context(), token, signed(token))) })
		letOthersRun()
	}
	close(wake)
	clients.Wait()

	story := fmt.Sprintf("Alice's %s write, with token 14, passes your check and is paused on its way to the store. Then other clients write, with these tokens: %s.", which, strings.Trim(fmt.Sprint(others), "[]"))
	if seen.late != 0 {
		t.Fatalf("%s\nThe store gets token %d after token %d, so an earlier holder overwrites a later one.", story, seen.late, seen.after)
	}
	latest := slices.Max(tokens)
	if answer := answers[slices.Index(tokens, latest)]; answer != "done" {
		t.Fatalf("%s\nToken %d gets the answer “%s”. It is the highest, so its write may have to wait, but must be carried out.", story, latest, answer)
	}
}

// pausingMutex calls pause whenever a goroutine is about to lock it, and whenever one has unlocked it.
type pausingMutex struct {
	mu    sync.Mutex
	pause func(when string)
}

func (m *pausingMutex) Lock() {
	m.pause("before it locks g.mu")
	m.mu.Lock()
}

func (m *pausingMutex) Unlock() {
	m.mu.Unlock()
	m.pause("after it has unlocked g.mu")
}

func TestAPauseOutsideTheMutexDoesNoHarm(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	const mostPlaces = 8 // enough for a solution that locks the mutex four times
	for place := range int32(mostPlaces) {
		overtake(t, place+1)
	}
}

// overtake pauses Alice's write at one of the points where she doesn't hold the mutex, and lets Bob write
// meanwhile. The parameter place selects the point, counting from 1.
func overtake(t *testing.T, place int32) {
	var reached atomic.Int32
	where, wake := "", make(chan struct{})
	p := newPoster()
	p.guard = fence.NewWith(p, &pausingMutex{pause: func(when string) {
		if reached.Add(1) == place {
			where = when
			<-wake
		}
	}})

	var clients sync.WaitGroup
	for _, token := range []kv.Version{14, 15} {
		clients.Go(func() { _, _ = p.guard.Do(t.Context(), token, signed(token)) }) // the test checks the store instead
		letOthersRun()
	}
	close(wake)
	clients.Wait()

	story := fmt.Sprintf("Alice's call, with token 14, is paused %s. Bob's call, with token 15, runs meanwhile. Then hers goes on.", where)
	if p.shows("hero") != "15" {
		t.Fatalf("%s\nThe poster must then show Bob's write, and doesn't. Nothing may come between a check and its write.", story)
	}
	p.send(t, 14, signed(14), stale, story+" The guard must not forget Bob's token.")
}

func TestManyHoldersAtOnceReachTheStoreInOrder(t *testing.T) {
	p := newPoster()
	var seen arrivals
	p.carryOut = func(ctx context.Context, c kv.Command) (kv.Result, error) {
		seen.note(c)
		return p.Store.Do(ctx, c)
	}

	var lock atomic.Uint64
	var clients sync.WaitGroup
	for range 8 {
		clients.Go(func() {
			for range 10000 {
				token := kv.Version(lock.Add(1))
				if answer := outcome(p.guard.Do(t.Context(), token, signed(token))); answer != "done" && answer != stale {
					t.Errorf("Eight clients write at once, and you answer one of them “%s”. Each command must be carried out or refused as stale.", answer)
					return
				}
			}
		})
	}
	clients.Wait()
	if seen.late != 0 {
		t.Fatalf("Eight clients take the lock from each other, and write. The store gets token %d after token %d.\n"+
			"Another client can come between your check and its write.", seen.late, seen.after)
	}
}

func TestTokenZeroIsInvalid(t *testing.T) {
	p := newPoster()
	r, err := p.guard.Do(t.Context(), 0, put("hero", "Antony"))
	if !errors.Is(err, kv.ErrInvalid) || p.shows("hero") != "absent" {
		t.Fatalf("Token 0 gets “%s”, and hero is %s. No holder has that token, so it must get kv.ErrInvalid and change nothing.", outcome(r, err), p.shows("hero"))
	}
}
