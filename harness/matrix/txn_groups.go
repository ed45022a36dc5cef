//go:build !nohttp

package matrix

import (
	"fmt"
	"net/http"
	"strings"
	"time"

	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cases"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/curl"
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/workload"
)

func prepareAndKill() Scenario {
	return Scenario{
		Name: "promise-and-kill",
		Asks: "Money moves between two groups. Clients die halfway, so do both leaders, and then a whole group goes down: is the total always right? Is anybody left waiting for the dead?",
		Cells: []Cell{{
			Column: "08", World: Real, Expect: Pass, Groups: true, Run: prepareAndDie,
			Checkers: []check.Checker{
				workload.AnsweredWithoutFaults, check.Bank("acct-", 0, "faults", check.Quiet), listsOnly(check.Isolation), check.Witness("blocked"),
				check.Coverage(check.Need{Unknown: 1, Kinds: map[history.Kind]int{history.Txn: 40, history.Scan: 3}, Faults: []string{"its replies are lost", "kill -9 between prepare and commit", "the whole group is away"}}),
			},
		}},
	}
}

// listsOnly leaves out the transactions that move money: they append to no list.
func listsOnly(c check.Checker) check.Checker {
	return check.Only(func(op history.Op) bool { return len(op.Writes) == 0 || !strings.HasPrefix(op.Writes[0].Key, "acct-") }, c)
}

// prepareAndDie kills a's leader after it has committed something, but before anybody has heard the
// outcome. Then a falls silent. Next to die is b's leader, which has prepared, and finally
// every node of a.
func prepareAndDie(r *rig.Run) {
	a, b := r.Group("a"), r.Group("b")
	runWithDriver(a, func() {
		for range r.Scaled(1) {
			awaitEntries(a, 20)
			r.RecordFault(a.Node(a.Leader).Name, "its replies are lost; then kill -9, and another node leads")
			cases.DropRepliesAndKillLeader(a)
			for _, f := range a.ClientProxies {
				f.DropReply(1<<20, "POST")
			}
			r.Await("b has prepared something", func() bool { return prepared(b) > 0 })
			r.RecordFault(b.Node(b.Leader).Name, "kill -9 between prepare and commit, and another node leads")
			cases.ForceFailover(b)
			r.Await("the next leader knows of a prepared transaction", func() bool { return prepared(b) > 0 })
			r.RecordFault("a", "the whole group is away for two seconds")
			a.KillAll()
			r.Sleep(2 * time.Second)
			for i, f := range a.ClientProxies {
				r.Must(f.Pass())
				a.Start(i + 1)
			}
			a.AwaitLeader()
		}
	}, "txns", "-groups", shardMapFile(r), "-what", "both", "-clients", "6", "-ops", fmt.Sprint(r.Scaled(40)), "-for", fmt.Sprintf("%ds", r.Scaled(50)))
	abandonPrepared(b)
	stopsWhenAsked(r, "blocked", b.Node(b.Leader).Process)
}

// abandonPrepared gets the cluster to prepare a transaction and then abandons it. Next, a transaction needs the
// locked key, along with all the cluster's other keys.
func abandonPrepared(c *rig.Cluster) {
	c.R.Await("b prepares", leaderAccepts(c, "/part", `{"id": "T", "do": "prepare", "primary": "a", "txn": {"put": {"zoe": "1"}}}`))
	began := time.Now()
	err := c.R.Until("the transaction ends, because somebody needs its key", leaderAccepts(c, "/txn", `{"delete": ["acct-2", "acct-3", "z1", "z3", "z5", "z7", "zoe"]}`))
	c.R.ExitIfAborted()
	c.R.ExpectAwaited("blocked", err, "a dead client's lock was in the way for %v%s", time.Since(began).Round(time.Millisecond), describe.ErrorSuffix(err))
}

// leaderAccepts returns a condition that posts body to whichever node leads, and holds if that succeeds.
func leaderAccepts(c *rig.Cluster, path, body string) func() bool {
	return func() bool {
		c.AwaitLeader()
		return c.R.Send(rig.OpTimeout, curl.Request{Method: http.MethodPost, Path: path, Body: body}, c.Node(c.Leader).Addr).OK()
	}
}

// prepared returns the number of transactions that are still prepared at the leader.
func prepared(c *rig.Cluster) int {
	var s struct{ Prepared int }
	_ = getJSON(c, c.Leader, "/status", &s) // no answer counts as none
	return s.Prepared
}
