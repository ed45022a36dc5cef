//go:build !nohttp

package matrix

import (
	"errors"
	"fmt"
	"net/http"

	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cases"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/curl"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/workload"
)

// The scenarios in this file lose replies on their way from a server to its clients.

func blindRetry() Scenario {
	return Scenario{
		Name: "blind-retry",
		Asks: "The reply to a write gets lost, and a client without a session tries again: is the write applied once?",
		Cells: []Cell{{
			Column: "03", World: Real, Expect: Fails, FixedBy: "03", Checker: cause.SessionsChecker, Run: retryWithoutSession,
			Checkers: []check.Checker{check.Once},
			Why:      "Without a session and a number, the server cannot tell a retry from a new request, and applies both.",
		}},
	}
}

// retryWithoutSession sends one put twice, because the first reply is lost. Another client reads in between.
func retryWithoutSession(r *rig.Run) {
	const key, value = "seat", "alice"
	link := r.TheServer().Proxy(0)
	send := func() curl.Reply {
		put := curl.Request{Method: http.MethodPut, Path: curl.KeyPath(key), Body: value}
		return curl.OneShot().SendWithin(r.Ctx, rig.OpTimeout, put, link.Addr())
	}

	r.Rec.Phase("faults")
	call := r.Rec.Client().Begin(history.Op{Kind: history.Put, Key: key, Value: value})
	r.RecordFault("link", "the reply to a write is lost")
	link.DropReply(1, http.MethodPut)
	send()
	if !r.GetOnce(rig.OpTimeout, r.TheServer().Addr, key) {
		r.Must(errors.New("the read between the two tries was not served"))
	}
	retry := send()
	if !retry.OK() {
		r.Must(fmt.Errorf("the retry got %s", retry))
	}
	call.End(history.Answer{Outcome: history.OK, Status: history.Done, Version: retry.Version()})
}

func lostReply() Scenario {
	fewSessions := []string{"-sessions", fmt.Sprint(cases.FewSessions)}
	return rowOf(cases.LostReply(), forColumns([]string{"03", "04"}, Cell{World: Real, Expect: Pass, Flags: fewSessions}))
}

func lostReplyAndKill() Scenario {
	return rowOf(cases.LostReplyAndKill(), []Cell{
		{
			Column: "03", World: Real, Expect: Fails, FixedBy: "04", Checker: "durability", Run: dropAndKill,
			Checkers: []check.Checker{check.Durable, check.Coverage(check.Need{Unknown: 1, Faults: []string{"a reply is lost"}})},
			Why:      "The restarted server has lost both the write and the session. It says so (‘it may have happened’), but the writes it acknowledged are gone.",
		},
		{Column: "04", World: Real, Expect: Pass},
	})
}

// dropAndKill loses a reply and kills the server while the client is still waiting.
func dropAndKill(r *rig.Run) {
	each := r.Scaled(40)
	r.Load("faults", 3, workload.MixedOps(each, workload.Keys(60)), rig.Fault{At: 2 * each, Node: "server", Text: "a reply is lost; then kill -9, and restart", Do: func() { cases.DropUntilKilled(r) }})
	r.ReadBack(workload.Keys(60)...)
}
