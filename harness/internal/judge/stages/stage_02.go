package stages

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"zeyrho/harness/check"
	"zeyrho/harness/internal/cases"
	"zeyrho/harness/internal/curl"
	"zeyrho/harness/internal/guarantee"
	"zeyrho/harness/internal/judge/guide"
	"zeyrho/harness/internal/rig"
)

// stage02 returns the tests of stage 02, in the order of the verdict.
func stage02() Level {
	return Level{"concurrency", withoutRetries(contentionWithRaceTest())}
}

func contentionTest() Test {
	return fromCase(cases.Contention(), guide.Hints{
		ByChecker: guide.ForCheckers(
			"Two requests ran concurrently. Checking the condition, assigning a version and writing must be one atomic step, under one lock. Reads need that lock, too.",
			"versions", "race", "linearizability", "counter",
		),
	})
}

// contentionWithRaceTest is contention, followed by a load that is made to find a missing lock. A worker's
// requests pass through a shell and a proxy, and so they rarely meet inside the store.
func contentionWithRaceTest() Test {
	t := contentionTest()
	t.Checkers = guarantee.With(t.Checkers, check.Witness("race"))
	t.Run = func(r *rig.Run) {
		cases.Contended(r)
		provokeRaces(r)
	}
	return t
}

// provokeRaces sends requests straight to the store, as fast as it answers. Some clients fight over one
// key, and one adds and deletes another. Others list the keys, of which there are many, so that a
// list is nearly always under way.
// There are too many requests for the history: the answers are checked as they come.
func provokeRaces(r *rig.Run) {
	const manyKeys, requests = 1000, 30_000
	answers := &writeLog{r: r, byVersion: map[string]curl.Request{}, byCondition: map[string]curl.Reply{}}
	hammer(r, manyKeys, time.Second, func(_, i int) {
		answers.put(curl.Request{Method: http.MethodPut, Path: fmt.Sprint("/kv/crowd", i), Body: "x"})
	})

	first := answers.put(curl.Request{Method: http.MethodPut, Path: "/kv/seat", Body: "free"})
	if first == "" {
		r.Sleep(200 * time.Millisecond) // it may be about to exit
		r.Must(errors.New("a plain PUT got no version, so the clients have nothing to fight over"))
	}
	var latest atomic.Value // the key's ETag
	latest.Store(first)
	hammer(r, requests, 2*time.Second, func(client, i int) {
		switch client {
		case 0, 1:
			listTransientKey(r)
		case 2:
			answers.put(curl.Request{Method: http.MethodPut, Path: "/kv/visitor", Body: "x"})
			r.Curl(curl.Request{Method: http.MethodDelete, Path: "/kv/visitor"}, r.TheServer().Addr)
		default:
			q := curl.Request{Method: http.MethodPut, Path: "/kv/seat", Body: fmt.Sprint("guest", i), Header: fmt.Sprint("If-Match: ", latest.Load())}
			if tag := answers.put(q); tag != "" {
				latest.Store(tag)
			}
		}
	})
	r.Expect("race", true, "%d writes, each with a unique version", len(answers.byVersion))
}

// listTransientKey lists the key that comes and goes. It is there or it is not, but it is never there in
// part. This finds a missing lock even if the machine is too busy to run two threads at once.
func listTransientKey(r *rig.Run) {
	a := r.Curl(curl.Request{Method: http.MethodGet, Path: "/kv?prefix=visitor"}, r.TheServer().Addr)
	var page struct {
		Items []struct {
			Key     string
			Version uint64
		}
	}
	if !a.OK() || json.Unmarshal([]byte(a.Text), &page) != nil {
		return
	}
	for _, item := range page.Items {
		if item.Key != "visitor" || item.Version == 0 {
			r.Expect("race", false, "while the key \"visitor\" was being deleted, a list showed an item that was never written: %s", strings.TrimSpace(a.Text))
		}
	}
}

// hammer has eight clients call ask n times in all, or as often as they can within limit.
func hammer(r *rig.Run, n int, limit time.Duration, ask func(client, i int)) {
	deadline := time.Now().Add(limit)
	var asked atomic.Int64
	var clients sync.WaitGroup
	for client := range 8 {
		clients.Go(func() {
			for time.Now().Before(deadline) && r.Ctx.Err() == nil {
				i := int(asked.Add(1))
				if i > n {
					return
				}
				ask(client, i)
			}
		})
	}
	clients.Wait()
	r.ExitIfAborted()
}

// writeLog remembers the writes that succeeded. No two may share a version, or a condition.
type writeLog struct {
	r           *rig.Run
	mu          sync.Mutex
	byVersion   map[string]curl.Request
	byCondition map[string]curl.Reply
}

// put sends q and checks the answer. It returns the answer's ETag, or "" if there is none.
func (w *writeLog) put(q curl.Request) string {
	a := w.r.Curl(q, w.r.TheServer().Addr)
	if a.Err != nil {
		return ""
	}
	tag := a.Header.Get("ETag")
	if !a.OK() {
		return tag
	}

	w.mu.Lock()
	defer w.mu.Unlock()
	if first, twice := w.byCondition[q.Header]; twice && q.Header != "" {
		w.r.Expect("race", false, "two writes to one key succeeded on the same condition, %s; one got version %s and the other %s", q.Header, first.Header.Get("ETag"), tag)
	} else if first, twice := w.byVersion[tag]; twice {
		w.r.Expect("race", false, "two writes, to %s and to %s, both got version %s", first.Path, q.Path, tag)
	}
	w.byVersion[tag] = q
	w.byCondition[q.Header] = a
	return tag
}
