// Package hang detects that a reader's node hangs, and finds the place in their code.
//
// A node is examined only after a test has waited for it in vain, and before it is killed. Silence alone proves
// little: a right node is silent while it is paused or starved, and may be while it lacks a quorum. So a node hangs
// only if it could run, and either ignores a request that needs no other node, or can reach a quorum while its
// stacks show a wait for a lock. A node that answers late does not hang. Whether a start has stalled is decided in package program.
package hang

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/curl"
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/real"
	"zeyrho/harness/util/slicesx"
)

const (
	// patience is how long a probe waits for its answer. A store that follows the pages gives up on a commit after
	// five seconds, and says so.
	patience = 6 * time.Second
	// lateAfter is how long an answer must take to be worth a mention.
	lateAfter = 2 * time.Second
	// lookInterval is how often the node's process is looked at in that time.
	lookInterval = 250 * time.Millisecond
	// dumpLimit is how long a node may take to print its stacks.
	dumpLimit = 2 * time.Second
)

// Process is the part of a real.Process that an examination needs.
type Process interface {
	Halted() bool
	Turns() real.Turns
	Stacks(limit time.Duration) string
}

// Probe is a request that shows whether a node still answers.
type Probe struct {
	Name        string
	Send        func(context.Context) curl.Reply
	NeedsOthers bool // a right node may wait for other nodes before it answers
}

// NewProbe returns a probe that sends q straight to addr, on a new connection.
func NewProbe(q curl.Request, addr string, needsOthers bool) Probe {
	send := func(ctx context.Context) curl.Reply { return curl.OneShot().WithoutRedirects().Send(ctx, q, addr) }
	return Probe{Name: q.Method + " " + describe.Excerpt(q.Path), Send: send, NeedsOthers: needsOthers}
}

// Node is a node to examine.
type Node struct {
	Name      string
	Process   Process
	Probes    []Probe
	HasQuorum bool // it can reach a majority of its group

	LastServed string // the last operation that it has served; "" if that is not known
	Background string // sentences about what it has been through, such as a power failure; may be ""

	// MachineWasBusy reports whether the machine has been too busy for the last while. It is called only
	// if the system does not say how long a process has waited.
	MachineWasBusy func(last time.Duration) bool
}

// Report describes a node that has kept a probe waiting although it can run.
type Report struct {
	Hangs bool   // otherwise it has answered late, or may be waiting for other nodes
	Dump  string // what it printed when it was asked for its stacks

	node         Node
	stalledStart string // what was seen of a node that has not come up
	ignored      attempt
	isBusy       bool // it has kept a processor busy
	threads      []thread
}

// Examine probes the nodes side by side, and reports on the silent node with the best evidence, or the first
// of several. It returns nil if there is none. A silent node may not survive that.
func Examine(ctx context.Context, nodes ...Node) *Report {
	return FindSilent(ctx, nodes...).Examine(ctx)
}

// attempt is a probe that has been sent.
type attempt struct {
	Probe
	reply curl.Reply // without a Response if none came
	took  time.Duration
}

func (a attempt) wasAnswered() bool { return a.reply.Response != nil }

// weight says how much an attempt shows: 0 is nothing, and the most is silence without an excuse.
func (a attempt) weight() int {
	isSilent := !a.wasAnswered() && errors.Is(a.reply.Err, context.Canceled)
	switch {
	case isSilent && !a.NeedsOthers:
		return 3
	case isSilent:
		return 2
	case a.wasAnswered() && a.took >= lateAfter:
		return 1
	}
	return 0
}

// Silent holds the first reports on nodes that have ignored a probe, at least for some seconds, although they could run.
type Silent []*Report

// FindSilent is the first half of Examine. It only sends the probes, so a test may still pass afterwards.
func FindSilent(ctx context.Context, nodes ...Node) Silent {
	found := slicesx.MapConcurrently(nodes, func(n Node) *Report { return n.checkSilence(ctx) })
	return slices.DeleteFunc(found, func(r *Report) bool { return r == nil })
}

// Examine is the second half of the function Examine.
func (s Silent) Examine(ctx context.Context) *Report {
	if len(s) == 0 {
		return nil
	}
	reports := slicesx.MapConcurrently(s, func(r *Report) *Report { return r.completed(ctx) })
	return slices.MaxFunc(reports, func(a, b *Report) int { return cmp.Compare(a.weight(), b.weight()) })
}

func (r *Report) weight() int {
	if !r.Hangs {
		return 1
	}
	return r.ignored.weight()
}

func (n Node) checkSilence(ctx context.Context) *Report {
	before := n.Process.Turns()
	ignored, isSilent := n.probe(ctx)
	if !isSilent {
		return nil
	}
	after := n.Process.Turns()
	isBusy := after.Ran-before.Ran > patience/3
	isStarved := !isBusy && after.Waited-before.Waited > patience/2
	if isStarved || after == (real.Turns{}) && n.MachineWasBusy(patience) {
		return nil
	}
	return &Report{node: n, ignored: ignored, isBusy: isBusy}
}

// completed returns r with the stacks, which it takes while the ignored probe is under way again. A handler may have
// left when its client hung up.
func (r *Report) completed(ctx context.Context) *Report {
	if r.ignored.wasAnswered() {
		return r
	}
	var sending sync.WaitGroup
	defer sending.Wait()
	ctx, hangUp := context.WithCancel(ctx)
	defer hangUp()
	sending.Go(func() { r.ignored.Send(ctx) })
	time.Sleep(lookInterval)

	r.askForStacks()
	r.Hangs = !r.ignored.NeedsOthers || r.has(awaitsLock)
	return r
}

func (r *Report) askForStacks() {
	r.Dump = r.node.Process.Stacks(dumpLimit)
	r.threads = parseStacks(r.Dump)
}

// probe returns the attempt that shows the most, if any shows something and the node was not halted.
func (n Node) probe(ctx context.Context) (ignored attempt, found bool) {
	probes := slices.DeleteFunc(slices.Clone(n.Probes), func(p Probe) bool { return p.NeedsOthers && !n.HasQuorum })
	waiting, stopWaiting := context.WithCancel(ctx)
	defer stopWaiting()
	var attempts []attempt
	done := make(chan struct{})
	go func() {
		defer close(done)
		began := time.Now()
		attempts = slicesx.MapConcurrently(probes, func(p Probe) attempt {
			reply := p.Send(waiting)
			return attempt{p, reply, time.Since(began)}
		})
	}()

	if !n.runsUntil(done) {
		return ignored, false
	}
	stopWaiting()
	<-done
	for _, a := range attempts {
		if a.weight() > ignored.weight() {
			ignored = a
		}
	}
	return ignored, ignored.weight() > 0 && ctx.Err() == nil
}

// runsUntil waits until done is closed, or the patience is used up. It reports whether the node was never seen halted.
func (n Node) runsUntil(done <-chan struct{}) bool {
	for range patience / lookInterval { // no deadline: time in which the judge did not run must not count
		select {
		case <-done:
			return true
		case <-time.After(lookInterval):
		}
		if n.Process.Halted() {
			return false
		}
	}
	return true
}

func (r *Report) has(s state) bool {
	return slices.ContainsFunc(r.threads, func(t thread) bool { return t.state == s })
}

// Event returns the event for a node that hangs. Its text follows the node's name.
func (r *Report) Event() history.Event {
	text := cmp.Or(r.stalledStart, r.describeSilence())
	if r.node.Background != "" {
		text += " " + r.node.Background
	}
	return history.Event{Kind: history.Crash, Node: r.node.Name, Code: r.cause(), Text: text + r.describeStacks()}
}

func (r *Report) describeSilence() string {
	text := fmt.Sprintf("hangs. A request timed out, so the judge also tried %s. No answer came in %v", r.ignored.Name, patience)
	if r.isBusy {
		text += ", while the process kept a CPU busy."
	} else {
		text += ", although the process was alive and not paused."
	}
	if r.node.LastServed != "" {
		text += " The last operation served in the test's history: " + r.node.LastServed + "."
	}
	return text
}

// Doubt returns the event for a node that is not known to hang. It shows no stacks, since they would blame a right wait.
func (r *Report) Doubt() (e history.Event, ok bool) {
	if r.Hangs {
		return e, false
	}
	e = history.Event{Kind: cause.Silent, Node: r.node.Name, Text: fmt.Sprintf("The judge also tried %s at %s, and ", r.ignored.Name, r.node.Name)}
	if r.ignored.wasAnswered() {
		e.Text += fmt.Sprintf("waited longer. The answer came after %.1f s: %s.", r.ignored.took.Seconds(), r.ignored.reply)
		if r.ignored.reply.StatusCode == http.StatusInternalServerError {
			e.Kind = cause.LateUnknown
		}
		return e, true
	}
	e.Text += fmt.Sprintf("no answer came in %v. That node may hang, or may be waiting for the others.", patience)
	if r.Dump != "" {
		e.Text += " Its stacks are in " + dumpPlace
	}
	return e, true
}

func (r *Report) cause() string {
	switch {
	case r.stalledStart != "":
		return cause.StalledStart
	case strings.Contains(r.Dump, omitsThreads) && !r.has(awaitsLock):
		return cause.HungWithOneStack
	case r.threads == nil:
		return cause.HungWithoutStacks
	case r.isBusy:
		return cause.HungBusy
	case r.has(awaitsLock):
		return cause.HungOnLock
	}
	return cause.HungElsewhere
}
