// Package testbed starts a reader's nodes for the tests of members and shards, sends them requests, and records
// each step.
//
// A script starts groups of nodes in a Lab, sends them requests, and keeps a line of narrative for each. The
// first failure sticks: after it, nothing is sent and nothing else fails, so a script need not check for it.
package testbed

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	"zeyrho/harness/judge/guide"
	"zeyrho/harness/rig/curl"
	"zeyrho/harness/util/poll"
)

// Test is a script, and what the judge says about it.
type Test struct {
	Task int // the task of the page that turns it green; 0 if the page has no tasks
	Name string
	Asks string // one sentence
	Run  func(*Script)

	PowerFails bool // every kill is a power failure, if this machine can do that
	TakesLong  bool // see guide.Traits
	Enumerates bool // see guide.Traits
}

// Script is one run of a test. It is safe for concurrent use, apart from Rand and the methods that
// start and kill nodes.
type Script struct {
	Rand *rand.Rand

	ctx    context.Context // ends with the first failure
	cancel context.CancelFunc
	lab    Lab
	client *curl.Client
	groups []*Group // all that have been started
	looks  []func() // see AtEnd

	beforePlot func() // nil once it has been called

	mu        sync.Mutex
	narrative []*Line
	hint      func(Failure) string // nil unless a probe is under way; see Suspect
	focus     string               // see Focus
	failure   *Failure
}

// Line is a line of a narrative: a request with its answer, or a fault.
type Line struct {
	From, To  string // From is "" for a fault
	Text      string
	Topic     string // the shard or key that it concerns; "" if it concerns all
	At, Until int64  // by the lab's clock
	Lost      bool   // the request has not arrived

	Failed  bool // the failure is about this request
	Related bool // it may have led to the failure, so it must be shown however long the narrative is

	isRead  bool
	status  int  // see Answer
	isAsked bool // the script has sent it itself, and so knows the two fields above
	omitted bool // see Omit
}

// Failure says why a script has ended early.
type Failure struct {
	Saw       string // a sentence
	Hint      string // the likely cause; "" if the run does not show one
	Narrative []Line

	Waited   time.Duration // how long an answer was awaited in vain; 0 if an answer was wrong
	At       time.Time     // when the script ended
	Unstaged bool          // the store is not to blame: a moment that the script needs did not come about
}

// New returns a script that runs in lab. Close it when done.
func New(ctx context.Context, lab Lab, seed uint64) *Script {
	s := &Script{Rand: rand.New(rand.NewPCG(seed, 0)), lab: lab}
	s.ctx, s.cancel = context.WithCancel(ctx)
	s.client = curl.New().Recording(lab.Requests())
	return s
}

// Close ends the requests that are still under way.
func (s *Script) Close() {
	s.cancel()
	s.client.Close()
}

// Context returns a context that ends when the script fails or is closed.
func (s *Script) Context() context.Context { return s.ctx }

// Over reports whether the script has failed or was stopped.
func (s *Script) Over() bool { return s.ctx.Err() != nil }

// Failure returns the first failure, or nil.
func (s *Script) Failure() *Failure {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.failure
}

// Fail ends the script because the store has answered wrongly.
func (s *Script) Fail(format string, args ...any) { s.FailAbout("", format, args...) }

// FailAbout is Fail with a narrative that leaves out the lines about other keys than key, and other shards.
func (s *Script) FailAbout(key, format string, args ...any) {
	s.FailWith(key, Failure{Saw: fmt.Sprintf(format, args...)})
}

// FailLate ends the script because the store has not done something in time. A busy machine may excuse that.
func (s *Script) FailLate(waited time.Duration, format string, args ...any) {
	s.FailWith("", Failure{Saw: fmt.Sprintf(format, args...), Waited: waited})
}

// Abandon ends the script without a verdict, because a moment that it needs did not come about.
func (s *Script) Abandon(format string, args ...any) {
	s.FailWith("", Failure{Saw: fmt.Sprintf(format, args...), Unstaged: true})
}

// RecordUntested records that a part of the test cannot be run against this store, however often it is tried.
func (s *Script) RecordUntested(what string) {
	if !s.Over() {
		s.lab.RecordUntested(what)
	}
}

// RecordPairs records the results of pairwise.Table.Count.
func (s *Script) RecordPairs(possible int, missed []string) { s.lab.RecordPairs(possible, missed) }

// FailWith ends the script with f, and the narrative about key, or the whole narrative for "".
func (s *Script) FailWith(key string, f Failure) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f.Narrative = s.narrativeOf(f.Saw, cmp.Or(key, s.focus))
	if s.hint != nil {
		f.Hint = s.hint(f)
	}
	s.setFailure(&f)
}

func (s *Script) setFailure(f *Failure) {
	if !s.Over() {
		f.At = time.Now()
		s.failure = f
		s.cancel()
	}
}

// Suspect runs probe. If that fails, hint names the cause. A hint needs evidence, so the script must have
// seen the store behave until the one act that the hint is about. A wait in vain has too many causes, so after
// one the hint is marked as unproven.
func (s *Script) Suspect(hint string, probe func()) {
	s.Diagnose(func(f Failure) string {
		if f.Waited > 0 {
			return guide.Unproven(hint)
		}
		return hint
	}, probe)
}

// Diagnose is Suspect for a hint that is worked out when probe fails. hint must not call the script.
func (s *Script) Diagnose(hint func(Failure) string, probe func()) {
	s.setHint(hint)
	defer s.setHint(nil)
	probe()
}

func (s *Script) setHint(hint func(Failure) string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.hint = hint
}

// Focus makes every later Fail a FailAbout key, until it is called with "".
func (s *Script) Focus(key string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.focus = key
}

// Try runs attempt with a narrative of its own, and returns its failure or nil. That failure does not end s.
func (s *Script) Try(attempt func(*Script)) *Failure {
	if s.Over() {
		return nil
	}
	trial := &Script{Rand: s.Rand, lab: s.lab, client: s.client}
	trial.ctx, trial.cancel = context.WithCancel(s.ctx)
	defer trial.cancel()
	attempt(trial)
	if s.Over() { // a node has died, and the narrative says of what
		s.mu.Lock()
		defer s.mu.Unlock()
		s.narrative = trial.narrative
	}
	return trial.Failure()
}

// Adopt ends the script with a failure that Try has returned.
func (s *Script) Adopt(f *Failure) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.setFailure(f)
}

// Now returns the time by the lab's clock.
func (s *Script) Now() int64 { return s.lab.Now() }

// Sleep waits for d, or until the script is over.
func (s *Script) Sleep(d time.Duration) { poll.Sleep(s.ctx, d) }

// Within reports whether holds came true before limit had passed. It asks less and less often, so that a store
// which never gives in doesn't keep the machine busy.
func (s *Script) Within(limit time.Duration, holds func() bool) bool {
	for began := time.Now(); !s.Over(); s.Sleep(10*time.Millisecond + time.Since(began)/32) {
		if holds() {
			return true
		}
		if time.Since(began) > limit {
			break
		}
	}
	return false
}

// Tell adds a line to the narrative, and returns it. Unless the line has times, it happens now.
func (s *Script) Tell(l Line) *Line {
	if l.At == 0 {
		l.At = s.lab.Now()
	}
	if l.Until == 0 && l.From != "" {
		l.Until = s.lab.Now()
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.failure == nil {
		s.narrative = append(s.narrative, &l)
	}
	return &l
}

// Note adds a line about something that happens to a group or a node.
func (s *Script) Note(to, format string, args ...any) {
	if !s.Over() {
		s.Tell(Line{To: to, Text: fmt.Sprintf(format, args...)})
	}
}

// Omit takes a line out of the narrative, because its request was answered rightly and should have changed nothing.
// It comes back if what follows casts doubt on that: see markSuspects.
func (s *Script) Omit(l *Line) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if l != nil && !s.Over() {
		l.omitted = true
	}
}

// OmitRefusals runs do, and then omits those of its writes that were refused.
func (s *Script) OmitRefusals(do func()) {
	began := s.lab.Now()
	do()
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, l := range s.narrative {
		if l.At >= began && l.isRefusedWrite() && !s.Over() {
			l.omitted = true
		}
	}
}

// NewNarrative forgets the lines so far, which have nothing to do with what follows.
func (s *Script) NewNarrative() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.Over() {
		s.narrative = nil
	}
}

// Narrative returns the failure's narrative or, if there is none, the lines so far.
func (s *Script) Narrative() []Line {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.failure != nil {
		return s.failure.Narrative
	}
	return s.narrativeOf("", "")
}
