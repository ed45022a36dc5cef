package scenario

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
)

// contentionWithRaceQuestion is contention, followed by a load that is made to find a missing lock. A worker's
// requests pass through a shell and a proxy, and so they rarely meet inside the store.
func contentionWithRaceQuestion() Scenario {
	s := contentionCase()
	s.Cells[0].Checkers = with(s.Cells[0].Checkers, check.Witness("race"))
	s.Cells[0].Run = func(r *Run) {
		contended(r)
		r.provokeRaces()
	}
	return s
}

// provokeRaces sends requests straight to the store, as fast as it answers. Some clients fight over one
// key, and one adds and deletes another. Others list the keys, of which there are many, so that a
// list is nearly always under way.
// There are too many requests for the history: the answers are checked as they come.
func (r *Run) provokeRaces() {
	const manyKeys, requests = 1000, 30_000
	answers := &writeLog{r: r, byVersion: map[string]httpRequest{}, byCondition: map[string]reply{}}
	r.hammer(manyKeys, time.Second, func(_, i int) {
		answers.put(httpRequest{method: http.MethodPut, path: fmt.Sprint("/kv/crowd", i), body: "x"})
	})

	first := answers.put(httpRequest{method: http.MethodPut, path: "/kv/seat", body: "free"})
	if first == "" {
		r.sleep(200 * time.Millisecond) // it may be about to exit
		r.must(errors.New("a plain PUT got no version, so the clients have nothing to fight over"))
	}
	var latest atomic.Value // the key's ETag
	latest.Store(first)
	r.hammer(requests, 2*time.Second, func(client, i int) {
		switch client {
		case 0, 1:
			r.listTransientKey()
		case 2:
			answers.put(httpRequest{method: http.MethodPut, path: "/kv/visitor", body: "x"})
			r.curl(httpRequest{method: http.MethodDelete, path: "/kv/visitor"}, r.theServer().addr)
		default:
			q := httpRequest{method: http.MethodPut, path: "/kv/seat", body: fmt.Sprint("guest", i), header: fmt.Sprint("If-Match: ", latest.Load())}
			if tag := answers.put(q); tag != "" {
				latest.Store(tag)
			}
		}
	})
	r.expect("race", true, "%d writes, each with a unique version", len(answers.byVersion))
}

// listTransientKey lists the key that comes and goes. It is there or it is not, but it is never there in
// part. This finds a missing lock even if the machine is too busy to run two threads at once.
func (r *Run) listTransientKey() {
	a := r.curl(httpRequest{method: http.MethodGet, path: "/kv?prefix=visitor"}, r.theServer().addr)
	var page struct {
		Items []struct {
			Key     string
			Version uint64
		}
	}
	if !a.ok() || json.Unmarshal([]byte(a.body), &page) != nil {
		return
	}
	for _, item := range page.Items {
		if item.Key != "visitor" || item.Version == 0 {
			r.expect("race", false, "while the key \"visitor\" was being deleted, a list showed an item that was never written: %s", strings.TrimSpace(a.body))
		}
	}
}

// hammer has eight clients call ask n times in all, or as often as they can within limit.
func (r *Run) hammer(n int, limit time.Duration, ask func(client, i int)) {
	deadline := time.Now().Add(limit)
	var asked atomic.Int64
	var clients sync.WaitGroup
	for client := range 8 {
		clients.Go(func() {
			for time.Now().Before(deadline) && r.ctx.Err() == nil {
				i := int(asked.Add(1))
				if i > n {
					return
				}
				ask(client, i)
			}
		})
	}
	clients.Wait()
	r.exitIfAborted()
}

// writeLog remembers the writes that succeeded. No two may share a version, or a condition.
type writeLog struct {
	r           *Run
	mu          sync.Mutex
	byVersion   map[string]httpRequest
	byCondition map[string]reply
}

// put sends q and checks the answer. It returns the answer's ETag, or "" if there is none.
func (w *writeLog) put(q httpRequest) string {
	a := w.r.curl(q, w.r.theServer().addr)
	if a.err != nil {
		return ""
	}
	tag := a.Header.Get("ETag")
	if !a.ok() {
		return tag
	}

	w.mu.Lock()
	defer w.mu.Unlock()
	if first, twice := w.byCondition[q.header]; twice && q.header != "" {
		w.r.expect("race", false, "two writes to one key succeeded on the same condition, %s; one got version %s and the other %s", q.header, first.Header.Get("ETag"), tag)
	} else if first, twice := w.byVersion[tag]; twice {
		w.r.expect("race", false, "two writes, to %s and to %s, both got version %s", first.path, q.path, tag)
	}
	w.byVersion[tag] = q
	w.byCondition[q.header] = a
	return tag
}
