//go:build !nohttp

package matrix

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"strings"
	"time"

	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cases"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/feature"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/workload"
)

func hastyPromotion() Scenario {
	return Scenario{
		Name: "hasty-promotion",
		Asks: "An operator promotes the node with the longest log while the leader is still writing: is anything lost?",
		Cells: forColumns(feature.Without(feature.Failover, clustered), Cell{
			World: Real, Expect: Pass, Run: promoteInHaste,
			Checkers: workload.With(workload.With(workload.DurableCheckers(4), convergenceCheckers...), check.Coverage(check.Need{OK: 200, Faults: []string{"an operator", lateRequest}})),
		}),
	}
}

const lateRequest = "the request to promote it is late"

// promoteInHaste plays an operator who can reach only the followers. The operator types what step
// 05's status command advises when nobody leads.
func promoteInHaste(r *rig.Run) {
	const workers = 4
	c, each := r.Cluster(), r.Scaled(60)
	workload.LoadContended(r, workers, 2, each, workload.Keys(60), workload.SpreadFaults(r, 1, workers*each, rig.Fault{
		Text: "an operator, who does not reach the leader, types: promote longest", Do: func() {
			second, third := slowToPromote(c, 2), slowToPromote(c, 3)
			defer second.Close()
			defer third.Close()

			shell := exec.CommandContext(r.Ctx, stepProgram(r), "-connect", second.URL+","+third.URL)
			shell.Env = append(os.Environ(), adapterOf(r).env...)
			shell.Stdin = strings.NewReader("promote longest\n")
			said, err := shell.CombinedOutput()
			if err != nil {
				r.Must(fmt.Errorf("nobody was promoted: %s: %w", strings.TrimSpace(string(said)), err))
			}
			r.Note("", "the answer: %s", strings.TrimSpace(string(said)))
		},
	})...)
}

// slowToPromote returns the operator's way to node i. It holds up a request to promote that node, which
// meanwhile hears nothing from the leader. Unless the other follower has been fenced, it goes on
// acknowledging writes that node i lacks.
func slowToPromote(c *rig.Cluster, i int) *httptest.Server {
	node := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: c.Node(i).Addr})
	return httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
		if request.URL.Path == "/promote" {
			repair := c.FaultLinks(lateRequest+", and nothing arrives", []rig.NodeLink{{From: c.Leader, To: i}}, rig.Freeze)
			defer repair()
			time.Sleep(200 * time.Millisecond)
		}
		node.ServeHTTP(w, request)
	}))
}

func sharedMessages() Scenario {
	return Scenario{
		Name: "shared-messages",
		Asks: "Clients' requests travel in shared messages to a leader that is paused now and then: does each client get its own answer? Is any told that nothing happened when something did?",
		Cells: forColumns(feature.Failover.Columns(), Cell{
			World: Real, Expect: Pass, Run: shareMessages,
			Checkers: []check.Checker{
				check.Durable, workload.Linearizable, check.Versions,
				check.Coverage(check.Need{OK: 250, Unknown: 1, Faults: []string{"the leader is paused for a moment", outlastingPause, "the leader is paused and replaced"}}),
			},
		}),
	}
}

const outlastingPause = "the leader is paused until its clients have given up"

// shareMessages runs many impatient clients in one process. A leader that is paused briefly still
// answers some of the requests in a message, after their fellow travellers have given up. After a
// longer pause, it carries out writes whose clients have all given up. If it is replaced, the requests
// under way may or may not have happened.
func shareMessages(r *rig.Run) {
	c := r.Cluster()
	still := func(text string, until func()) {
		p := c.Node(c.Leader).Process
		defer r.Rec.Lasting(history.Event{Kind: history.Fault, Node: rig.NodeName(c.Leader), Text: text})()
		r.Must(p.Stop())
		until()
		r.Must(p.Continue())
		r.Sleep(200 * time.Millisecond)
	}
	runWithDriver(c, func() {
		awaitEntries(c, 20)
		for range 10 { // only some of these pauses part the requests of one message
			still("the leader is paused for a moment", func() { r.Sleep(time.Duration(150+r.Rand.IntN(100)) * time.Millisecond) })
		}
		for range 3 { // a client waits for 300 ms, and a follower for at least 500
			still(outlastingPause, func() { r.Sleep(400 * time.Millisecond) })
		}
		for range 2 {
			still("the leader is paused and replaced", c.AwaitNewLeader)
		}
	}, "clients", "-clients", "24", "-for", "6.5s", "-ops", "250")
	cases.RequireOverlap(r, adapterOf(r).driverOps)
}
