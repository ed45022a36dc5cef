package wasmsim

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"time"

	"zeyrho/harness/rig/history"
)

// This file holds the operator of the part members, and its requests.

const (
	// MembersChecker is the checker for whatever the operator demands.
	MembersChecker = "members"
	// RequestCode is the code of the event that says what the operator has asked for, and the answer.
	RequestCode = "set-members"

	// answerLimit is longer than any store makes a request wait.
	answerLimit = 6 * time.Second
)

// operator asks for changes of the members. It is no node, and reaches every node that is running. Like a
// challenge's script, it waits by running the simulation.
type operator struct {
	*simulation
	rng      *rand.Rand
	members  []int // the list that was acknowledged last
	requests []*request
}

// request is one call of SetMembers.
type request struct {
	list    []int
	process *process
	sent    time.Duration
	status  int // 0 until it is answered
	took    time.Duration
}

func (r *request) isOver() bool { return r.status != 0 || r.process.node.process != r.process }

func (r *request) isRefused() bool {
	return r.status == http.StatusBadRequest || r.status == http.StatusServiceUnavailable
}

// ask sends n a list, and does not wait for the answer. It returns nil if n is down.
func (o *operator) ask(n *node, list []int) *request {
	if n.process == nil || o.isInterrupted() {
		return nil
	}
	o.watch.MembersMayChange()
	r := &request{list: list, process: n.process, sent: o.now}
	o.requests = append(o.requests, r)
	o.rec.Event(history.Event{Kind: history.Fault, Node: n.name, Text: "is asked for the members " + listText(list), Code: RequestCode})

	o.callSetMembers(n, list, func(status int) {
		r.status, r.took = status, o.now-r.sent
		if status == http.StatusOK {
			o.members = list
		}
	})
	return r
}

// callSetMembers calls answered with the status, unless that ends the run.
func (o *operator) callSetMembers(n *node, list []int, answered func(status int)) {
	body, _ := json.Marshal(map[string][]int{"Members": list}) // numbers always have a JSON form
	n.process.sendRequest(frameCall, "SetMembers", body, func(text []byte) {
		var r struct{ Status int }
		_ = json.Unmarshal(text, &r) // anything else has the status 0
		switch {
		case len(text) == 0:
			o.reportViolation(MembersChecker, "%s does not handle SetMembers with the body %s. Task 2 of docs/from-scratch/members.md adds that request", n.name, body)
		case !slices.Contains([]int{http.StatusOK, http.StatusBadRequest, http.StatusInternalServerError, http.StatusServiceUnavailable}, r.Status):
			o.reportViolation(MembersChecker, "at %.3f s, %s answered SetMembers with the status %d, which does not fit that request", o.now.Seconds(), n.name, r.Status)
		default:
			answered(r.Status)
		}
	})
}

// insist asks for a list until it is acknowledged or refused for good, or the time is up. It reports whether
// the list was acknowledged. Every other try goes to the node that has led last.
func (o *operator) insist(list []int, limit time.Duration) bool {
	for try, end := 0, o.now+limit; o.now < end && !o.isInterrupted(); try++ {
		n := o.network.leader
		if n == nil || try%2 == 1 {
			n = pick(o.rng, o.nodes...)
		}
		if r := o.ask(n, list); r != nil {
			o.wait(min(end-o.now, answerLimit), r.isOver)
			if r.status == http.StatusOK || r.status == http.StatusBadRequest {
				return r.status == http.StatusOK
			}
		}
		o.sleep(25 * time.Millisecond)
	}
	return false
}

// possibleLists returns the list that was acknowledged last, and then all others that were not refused.
func (o *operator) possibleLists() [][]int {
	lists := [][]int{o.members}
	for _, r := range slices.Backward(o.requests) {
		if !r.isRefused() && !slices.ContainsFunc(lists, func(l []int) bool { return slices.Equal(l, r.list) }) {
			lists = append(lists, r.list)
		}
	}
	return lists
}

// isUnsure reports whether the last request that was not refused has an unknown outcome.
func (o *operator) isUnsure() bool {
	for _, r := range slices.Backward(o.requests) {
		if !r.isRefused() {
			return r.status != http.StatusOK
		}
	}
	return false
}

// askAtRandom carries out a fault of the kind askForChange.
func (o *operator) askAtRandom(n *node, rng *rand.Rand) {
	if leader := o.network.leader; leader != nil && rng.IntN(3) > 0 {
		n = leader
	}
	list := o.randomStep(o.members, rng)
	switch rng.IntN(8) {
	case 0: // two nodes in one change
		list = o.randomStep(list, rng)
	case 1: // two changes in a row
		next := o.randomStep(list, rng)
		o.scheduleAfter(randomBetween(rng, 0, 30*time.Millisecond), func() { o.ask(n, next) })
	case 2: // two operators at once
		o.ask(n, o.randomStep(o.members, rng))
	case 3: // most often, the leader leaves
		if len(o.members) > 1 {
			list = toggle(o.members, n.id)
		}
	}
	o.ask(n, list)
}

// randomStep returns list with one machine more or less. It shortens no list of two.
func (o *operator) randomStep(list []int, rng *rand.Rand) []int {
	if len(list) <= 2 {
		return toggle(list, pick(rng, o.plan.group.Except(list...)...))
	}
	return toggle(list, pick(rng, o.nodes...).id)
}

// isInterrupted reports whether the run is over, or the end of the faults has cut a manoeuvre short. Endings
// and challenges begin once the clients have read all keys.
func (w *simulation) isInterrupted() bool { return w.ended || w.healed && !w.clients.allKeysRead }

// wait is like await, but also ends when the operator is interrupted.
func (o *operator) wait(limit time.Duration, done func() bool) bool {
	o.await(limit, func() bool { return o.isInterrupted() || done() })
	return !o.isInterrupted() && done()
}

func (o *operator) sleep(d time.Duration) { o.wait(d, func() bool { return false }) }

// addAnswers writes each answer into the event of its request. Of several refusals in a row, it keeps the last.
func (o *operator) addAnswers(events []history.Event) (kept []history.Event) {
	rest, refusals := o.requests, 0
	for _, e := range events {
		if e.Code == RequestCode {
			r := rest[0]
			rest = rest[1:]
			if r.status == http.StatusServiceUnavailable && len(rest) > 0 && slices.Equal(rest[0].list, r.list) {
				refusals++
				continue
			}
			e.Text += "  ⇒ " + r.describeAnswer()
			if refusals > 0 {
				e.Text += fmt.Sprintf("  (try %d)", refusals+1)
			}
			refusals = 0
		}
		kept = append(kept, e)
	}
	return kept
}

func (r *request) describeAnswer() string {
	switch {
	case r.status == 0:
		return "no answer"
	case r.took >= 100*time.Millisecond:
		return fmt.Sprintf("%d (%.1f s later)", r.status, r.took.Seconds())
	}
	return fmt.Sprint(r.status)
}

// toggle returns a sorted copy of list, without id if list has it, and otherwise with it.
func toggle(list []int, id int) []int {
	if slices.Contains(list, id) {
		return without(list, id)
	}
	return slices.Sorted(slices.Values(append(slices.Clone(list), id)))
}

func without(list []int, ids ...int) []int {
	return slices.DeleteFunc(slices.Clone(list), func(id int) bool { return slices.Contains(ids, id) })
}

// isMajority reports whether more than half of list is among some.
func isMajority(some, list []int) bool { return 2*len(without(list, some...)) < len(list) }

// listText returns a list as 1,2,3.
func listText(list []int) string {
	return strings.ReplaceAll(strings.Trim(fmt.Sprint(list), "[]"), " ", ",")
}
