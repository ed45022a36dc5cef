//go:build !nohttp

package matrix

import (
	"fmt"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"zeyrho/harness/rig"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/curl"
	"zeyrho/harness/rig/workload"
)

func overload() Scenario {
	checkers := []check.Checker{check.Witness("bounds"), check.Witness("goodput"), check.Witness("shed")}
	return Scenario{
		Name: "overload",
		Asks: "Far more clients arrive than the server can serve: does it stay within its limits, and does it recover?",
		Cells: append([]Cell{
			{Column: "03", World: Real, Expect: Pass, Run: flood, Checkers: checkers},
			{
				Column: "04", World: Real, Expect: Pass, Run: floodQueue, Flags: []string{"-batch", "1", "-queue-bytes", "4096", "-inflight", "400"},
				Checkers: workload.With(checkers, check.Witness("abandoned"), check.Witness("late")),
			},
		}, forColumns(clustered, Cell{World: Real, Expect: Pass, Run: floodCluster, Checkers: workload.With(checkers, convergenceCheckers...)})...),
	}
}

// clientLoad describes the clients that come to a server, and what they put.
type clientLoad struct {
	few   int           // the number of clients that the server can serve
	put   func() int    // does one put; returns the status, or 0 if there was no answer
	pause time.Duration // how long a client waits after a refusal
	what  string        // describes the puts, for the history
}

// The server takes sixteen large bodies at a time, and a client needs a while to send one. So it
// can serve sixteen clients, and eighty are five times too many. The clients set the pace, not the
// machine, so a slow machine sees the same proportions.
const (
	enough      = 16
	floodValue  = 256 << 10
	floodMemory = 96 << 20 // bytes that the server may use
	sendTime    = 100 * time.Millisecond
)

// flood asks for more transfers than there is room for.
func flood(r *rig.Run) {
	floodServer(r, clientLoad{few: enough, put: func() int { return slowPut(r) }, pause: sendTime / 2, what: "puts of 256 KiB"})
}

// floodCluster floods the leader while a follower is paused. The leader must neither wait for the
// follower nor pile up in memory everything the follower misses.
func floodCluster(r *rig.Run) {
	still := r.Cluster().Node(3).Process
	r.RecordFault("n3", "a follower is paused (SIGSTOP)")
	r.Must(still.Stop())
	flood(r)
	r.Must(still.Continue())
	adapterOf(r).ScanReplicas()
}

// floodQueue asks for more writes than the disk can take. The server is told to sync each write
// separately and to let only a few wait. So on any disk it can serve three clients, and fifteen are
// too many. That few clients cannot fill its memory: the size of the queue is judged by the
// driver's looks and in the simulation.
func floodQueue(r *rig.Run) {
	runHeld(r, "overload")
	put := func() int { return putAtServer(r, "small", floodBody[:512]) }
	floodServer(r, clientLoad{few: 3, put: put, pause: 5 * time.Millisecond, what: "puts of 512 bytes"})
}

// floodServer measures goodput three times: with as many clients as the server can serve, with five times
// as many, and with the first number again.
//
// Goodput is counted in windows of time, and a busy machine can spoil any window. But a store that
// collapses under load does not recover in the next window. So it is enough if one window in five
// reaches half of the earlier goodput, both during the overload and after it. Nothing else is
// forgiven: every request must end in success or a 503, and memory is checked after each window.
func floodServer(r *rig.Run, d clientLoad) {
	length := time.Duration(r.Scaled(700)) * time.Millisecond
	var all outcomeCounts
	began := time.Now()
	window := func(clients int) int64 {
		if c, ok := r.OnlyCluster(); ok {
			r.Fail(c.WaitForLeader())
		}
		c := runClients(r, clients, length, d)
		all = outcomeCounts{all.done + c.done, all.shed + c.shed, all.failed + c.failed}
		r.Note("load", "%d clients: %d %s answered, %d refused with 503, %d failed otherwise", clients, c.done, d.what, c.shed, c.failed)
		checkMemory(r, r.TheServer().Process, floodMemory)
		return c.done
	}
	r.Rec.Phase("warm-up")
	before := window(d.few)
	if before < int64(d.few) {
		r.Must(fmt.Errorf("only %d puts in %v before the overload: too few to compare with", before, length))
	}
	goodput := func(clients int) {
		most, since := int64(0), time.Now()
		for n := 0; n < 5 && 2*most < before; n++ {
			most = max(most, window(clients))
		}
		r.ExpectInTime("goodput", since, 2*most >= before, "%d clients: %d puts in a window, against %d before the overload; at least half is required", clients, most, before)
	}
	r.Rec.Phase("faults")
	goodput(5 * d.few)
	r.Rec.Phase(check.Liveness)
	goodput(d.few)
	c, clustered := r.OnlyCluster()
	for clustered && all.done*floodValue < floodMemory*5/4 && r.Ctx.Err() == nil { // otherwise it could all fit in memory
		window(d.few)
	}
	if clustered && hasFailover(c.R) && adapterOf(r).leaderTerm > 1 {
		r.ExpectNoElection("shed", began, all.shed > 0 && adapterOf(r).leaderTerm <= 3, "%d requests were refused with 503 and Retry-After, %d failed in other ways, and the leader of term %d leads in the end: a client that is waiting when a leader steps down never learns the outcome of its request",
			all.shed, all.failed, adapterOf(r).leaderTerm)
		return
	}
	r.ExpectInTime("shed", began, all.shed > 0 && all.failed == 0, "%d requests were refused with 503 and Retry-After, %d failed in other ways", all.shed, all.failed)
}

// outcomeCounts counts the outcomes of many clients' requests.
type outcomeCounts struct{ done, shed, failed int64 }

// runClients has n clients put values for a while. A client that is refused waits, then retries.
func runClients(r *rig.Run, n int, length time.Duration, d clientLoad) outcomeCounts {
	var done, shed, failed atomic.Int64
	end := time.Now().Add(length)
	var all sync.WaitGroup
	for range n {
		all.Go(func() {
			for time.Now().Before(end) && r.Ctx.Err() == nil {
				switch d.put() {
				case http.StatusNoContent:
					done.Add(1)
				case http.StatusServiceUnavailable:
					shed.Add(1)
					r.Sleep(d.pause)
				default:
					failed.Add(1)
				}
			}
		})
	}
	all.Wait()
	return outcomeCounts{done.Load(), shed.Load(), failed.Load()}
}

// floodBody is a large value.
var floodBody = strings.Repeat("v", floodValue)

// slowPut sends a body in two halves with a pause in between. It returns the status of the answer,
// or 0 if there is none.
func slowPut(r *rig.Run) int {
	h, refused, err := curl.HalfPut(r.Ctx, r.TheServer().Addr, floodBody, 0)
	if err != nil || refused != 0 {
		return refused
	}
	r.Sleep(sendTime)
	status, _ := h.Finish()
	return status
}

// putAtServer writes to the server and returns the status of the answer. It returns 0 if there is no
// answer, or if a 503 does not say when to retry.
func putAtServer(r *rig.Run, key, value string) int {
	a := r.Send(rig.OpTimeout, curl.Request{Method: http.MethodPut, Path: "/kv/" + key, Body: value}, r.TheServer().Addr)
	if a.Err != nil || a.StatusCode == http.StatusServiceUnavailable && a.Header.Get("Retry-After") == "" {
		return 0
	}
	return a.StatusCode
}
