package stages

import (
	"fmt"
	"net/http"
	"slices"
	"sync"

	"zeyrho/harness/judge/course"
	"zeyrho/harness/judge/fixture"
	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/judge/raft/wiretap"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/curl"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/workload"
)

// A store may have the design of a challenge without being judged for it, and that design has its own ways to
// break a stage's guarantees. So the challenge's test of each becomes the sequel to a plot of the stage.
// The store gets no further line, and all stores have the same points to earn.
//
// Group commit needs no sequel, because on-the-disks stalls the disks of every store as sync-first does. The
// challenges across groups only add requests, which no stage sends.

// design is what a challenge asks a store to do differently.
type design struct {
	challenge string
	does      string // continues "Your store"
	isShown   func(*rig.Cluster) bool
}

var (
	readsWithoutLog = design{course.Reads, "reads without its log", answersReadWithoutEntry}
	preVotes        = design{course.PreVote, "asks for pre-votes", hasAskedForPreVotes}
)

// sequelBegins is the code of the event that says why a sequel is run.
const sequelBegins = "sequel"

// adds returns t, whose plot is followed by that of sequel if the store shows d. The plot of t must leave all
// nodes running and connected.
func (d design) adds(sequel, t Test) Test {
	plot := t.Run
	t.sequel = &sequel
	t.Checkers = workload.With([]check.Checker{check.Witness(cause.ChallengeChecker)}, t.Checkers...)
	t.Run = func(r *rig.Run) {
		plot(r)
		r.Rec.Phase("design")
		if c := r.Cluster(); currentTerm(c) > 0 && d.isShown(c) && !r.HasViolation() { // the plot's own would be simpler to explain
			r.Rec.Event(history.Event{Kind: history.Note, Code: sequelBegins, Text: fmt.Sprintf(
				"Your store %s, so this test went on with %s, from the challenge %s. %s", d.does, sequel.Name, d.challenge, sequel.Asks)})
			sequel.Run(r)
		} else {
			r.Expect(cause.ChallengeChecker, true, "%s was not due", sequel.Name)
		}
	}
	return t
}

// SequelThatShows returns the sequel of t, and why it was run, if f has arisen there. Otherwise why is "".
func (t Test) SequelThatShows(f check.Finding, h history.History) (sequel Test, why string) {
	i := slices.IndexFunc(h.Events, func(e history.Event) bool { return e.Code == sequelBegins })
	if i < 0 || t.sequel == nil || fixture.ReachedEnding(h) {
		return Test{}, ""
	}
	isLater := func(op history.Op) bool { return op.Call >= h.Events[i].At }
	hasEndedRun := slices.Contains([]string{cause.ChallengeChecker, cause.OverdueChecker, cause.HarnessChecker}, f.Checker)
	if !hasEndedRun && !slices.ContainsFunc(check.Cited(h, f), isLater) {
		return Test{}, ""
	}
	return *t.sequel, h.Events[i].Text
}

// watchLogEnd sets a policy that delivers all messages. It returns a function that gives the latest entry sent since.
func watchLogEnd(c *rig.Cluster) (logEnd func() raftwatch.Position) {
	var mu sync.Mutex
	var sent raftwatch.Position
	if messagesReadable(c) {
		tap(c).SetPolicy(func(m *raftwatch.Call) wiretap.MessageFate {
			mu.Lock()
			defer mu.Unlock()
			if sent.Before(m.End()) {
				sent = m.End()
			}
			return wiretap.MessageFate{}
		})
	}
	return func() raftwatch.Position {
		mu.Lock()
		defer mu.Unlock()
		return sent
	}
}

// answersReadWithoutEntry reports whether a read is answered although no new entry has been sent since a write.
func answersReadWithoutEntry(c *rig.Cluster) (isWithout bool) {
	logEnd := watchLogEnd(c)
	defer tap(c).SetPolicy(nil)
	store := &runningStore{r: c.R}
	c.R.Await("a write and a read are answered in one term", func() bool {
		term := currentTerm(c) // an election may add an entry of its own
		hasWritten := store.Ask(curl.Request{Method: http.MethodPut, Path: "/kv/design", Body: "x"}).OK()
		before := logEnd()
		hasRead := store.Ask(curl.Request{Method: http.MethodGet, Path: "/kv/design"}).IsDefinite()
		isWithout = logEnd() == before
		return hasWritten && hasRead && currentTerm(c) == term
	})
	return isWithout
}

// hasAskedForPreVotes needs both kinds of request: a further field in every RequestVote means something else.
func hasAskedForPreVotes(c *rig.Cluster) bool {
	return tap(c).HasSeen(raftwatch.PreVote) && tap(c).HasSeen(raftwatch.RequestVote)
}
