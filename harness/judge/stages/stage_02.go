package stages

import (
	"errors"
	"fmt"
	"net/http"
	"sync/atomic"
	"time"

	"zeyrho/harness/judge/guide"
	"zeyrho/harness/judge/parts/testbed"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cases"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/curl"
)

// stage02 returns the tests of stage 02, in the order of the verdict.
func stage02() Level {
	return Level{"concurrency", withoutRetries(contentionWithRaceTest())}
}

func contentionTest() Test {
	return withEnding(NoEnding, fromCase(cases.Contention(), guide.Hints{
		ByChecker: guide.ForCheckers(
			"Two requests ran concurrently. Checking the condition, assigning a version and writing must be one atomic step. "+
				"With threads, hold one lock throughout, for reads too. In JavaScript, put no await between the check and the write.",
			cause.VersionsChecker, cause.ScanChecker, cause.LinearizabilityChecker, cause.CounterChecker,
		),
	}))
}

// contentionWithRaceTest is contention, followed by a load that is made to find a missing lock. A worker's
// requests pass through a shell and a proxy, and so they rarely meet inside the store.
func contentionWithRaceTest() Test {
	t := contentionTest()
	t.Traits.RunsAlone = true // a race needs every processor
	t.Run = func(r *rig.Run) {
		cases.Contended(r)
		provokeRaces(r)
	}
	return t
}

// provokeRaces sends requests straight to the store, as fast as it answers. Some clients fight over one
// key, and one adds and deletes another. Others list the keys, of which there are many, so that a
// list is nearly always under way.
func provokeRaces(r *rig.Run) {
	const manyKeys, requests = 1000, 30_000
	send := func(q curl.Request) (etag string) {
		if a := r.Curl(q, r.TheServer().Addr); a.Err == nil {
			etag = a.Header.Get("ETag")
		}
		return etag
	}
	hammer(r, manyKeys, time.Second, func(_, i int) {
		send(curl.Request{Method: http.MethodPut, Path: fmt.Sprint("/kv/crowd", i), Body: "x"})
	})

	first := send(curl.Request{Method: http.MethodPut, Path: "/kv/seat", Body: "free"})
	if first == "" {
		r.Sleep(200 * time.Millisecond) // it may be about to exit
		r.Must(errors.New("a plain PUT got no version, so the clients cannot make conditional writes"))
	}
	var latest atomic.Value // the key's ETag
	latest.Store(first)
	hammer(r, requests, 2*time.Second, func(client, i int) {
		switch client {
		case 0, 1: // half an item shows a missing lock even if the machine is too busy to run two threads at once
			send(curl.Request{Method: http.MethodGet, Path: "/kv?prefix=visitor"})
		case 2:
			send(curl.Request{Method: http.MethodPut, Path: "/kv/visitor", Body: "x"})
			send(curl.Request{Method: http.MethodDelete, Path: "/kv/visitor"})
		default:
			q := curl.Request{Method: http.MethodPut, Path: "/kv/seat", Body: fmt.Sprint("guest", i), Header: fmt.Sprint("If-Match: ", latest.Load())}
			if tag := send(q); tag != "" {
				latest.Store(tag)
			}
		}
	})
}

// hammer has eight clients call ask n times in all, or as often as they can within limit.
func hammer(r *rig.Run, n int, limit time.Duration, ask func(client, i int)) {
	deadline := time.Now().Add(limit)
	var asked atomic.Int64
	testbed.AtOnce(8, func(client int) {
		for time.Now().Before(deadline) && r.Ctx.Err() == nil {
			i := int(asked.Add(1))
			if i > n {
				return
			}
			ask(client, i)
		}
	})
	r.ExitIfAborted()
}
