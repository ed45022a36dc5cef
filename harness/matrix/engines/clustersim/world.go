package clustersim

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"time"

	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/feature"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/util/slicesx"
	"zeyrho/steps/04-journal/disk"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/07-failover/controlplane"
)

// world is everything: the hosts, the network between them, the clients, the operator, and the one
// clock that drives it all.
//
// It is a function of the plan. It has no goroutines, and no clock but its own. There is a separate
// random source for every purpose and every actor, so that one more draw here shifts nothing there.
//
// If there are several groups of nodes, each has its own world and network, and they share a
// timeline. The first world has the clients and runs the phases.
type world struct {
	*timeline
	plan   *Plan
	elects bool // the nodes work out by themselves who leads and who the voters are
	over   bool
	groups []*world // all groups, in the first world; nil in the others
	name   string   // the prefix of its nodes' names

	open func(id node.ID, p *Plan, fresh bool, env node.Env, d disk.Disk) (*process, error)

	happened atomic.Uint64 // counts events, so that watch can see progress

	hosts      []*host
	plane      *host   // the control plane's host; nil if there is none
	all        []*host // hosts and plane
	net        network
	clients    []*client
	requests   uint64 // counts the requests that have reached a node
	invariants *invariants
	armed      map[string][]*armed // the faults that wait for a trigger, by its event
	undo       []func()            // functions that undo the faults
	quieted    time.Duration       // when the last write was answered
	bits       int                 // how many disk bits have been given out
	leaders    int                 // new leaders between the first fault and the healing
	leaving    *host               // the member that is being removed
	taking     bool                // the operator is replacing the leader
	shells     int                 // how many are in the middle of "promote longest"
	relented   bool                // the operator had to start a former leader for that
	tried      *host               // the node that the operator last told to lead
	careless   bool                // a node was promoted that may have lacked entries
	backups    *backups            // nil unless the plan has any
}

// timeline is what all groups share: the time, and everything that has happened so far.
type timeline struct {
	now     time.Duration
	queue   eventQueue
	acting  *host         // the host whose process acted last
	begun   time.Duration // when the faults began
	jobsEnd time.Duration // when the last of the background jobs that have begun will end
	rush    bool
	healed  bool

	occurred      map[string]bool // the events during the faults; nil if no trigger could want them
	wantsEvidence bool            // whether the scenario is judged by evidence
	served        bool            // whether the clients were served after the healing
	restless      string          // what was left over at the end of the run, or ""

	rec       *history.Recorder
	events    []history.Event
	detailed  bool // record messages and positions too, which come by the thousand
	trace     hash
	coverage  map[string]int
	narrative []line
	failure   *check.Finding  // a broken promise that was caught as it happened
	breached  bool            // an invariant is broken, but the plan keeps going
	findings  []check.Finding // the results of the world's own checks
}

// line is something worth telling.
type line struct {
	at   time.Duration
	text string
}

// The purposes of the random sources.
const (
	forNetwork = iota + 1
	forEnv
	forDisk
	forWork
	forClients
	forFaults
)

func (w *world) rng(purpose, who int) *rand.Rand {
	return rand.New(rand.NewPCG(w.plan.Seed, uint64(purpose)<<32|uint64(who)))
}

func newWorld(p *Plan, detailed bool) *world {
	w := &world{timeline: &timeline{coverage: map[string]int{}, detailed: detailed}, plan: p}
	w.rec = history.NewRecorderBy(history.Header{Scenario: p.Scenario, Column: p.Column, World: "sim", Seed: p.Seed}, func() int64 { return int64(w.now) })
	if slices.ContainsFunc(p.Faults, Fault.triggered) {
		w.occurred = map[string]bool{}
	}
	w.wantsEvidence = slices.Contains(p.checkerNames(), evidence)
	if slices.ContainsFunc(p.Faults, func(f Fault) bool { return slices.Contains(onDirectories, f.Kind) }) {
		w.backups = &backups{pasts: map[string]*invariants{}}
	}
	w.createHosts()
	w.groups = []*world{w}
	for i := 1; i < p.Groups; i++ {
		other := *p
		other.Seed += uint64(i) << 40
		g := &world{timeline: w.timeline, plan: &other, name: string(rune('a'+i)) + "."}
		g.createHosts()
		w.groups = append(w.groups, g)
	}
	return w
}

// createHosts creates a group's nodes and the network between them.
func (w *world) createHosts() {
	p := w.plan
	w.elects, w.open, w.armed = feature.Failover.In(p.Column), openProcess, map[string][]*armed{}
	w.net = network{rng: w.rng(forNetwork, 0), chances: map[Kind]int{}}
	w.invariants, w.bits = newInvariants(w), p.Nodes+p.Learners+2
	for id := range p.Nodes + p.Learners {
		h := newHost(w, node.ID(id+1))
		h.absent = id >= p.Nodes-p.Late
		w.hosts = append(w.hosts, h)
	}
	if w.all = w.hosts; feature.ControlPlane.In(p.Column) {
		w.plane = newHost(w, node.ID(p.control().ID))
		w.all = append(slices.Clip(w.hosts), w.plane)
		w.careless = p.Stage == controlplane.Any
	}
}

func (w *world) after(d time.Duration, do func()) { w.queue.add(event{at: w.now + d, do: do}) }

// wall is the time as package queue wants it.
func (w *world) wall() time.Time { return time.Unix(0, int64(w.now)) }

// limit is the simulated time after which a run is given up.
const limit = 30 * time.Minute

// run runs the events until the run is over.
func (w *world) run() {
	w.start()
	w.runUntil(func() bool { return w.over })
}

// runUntil runs events until done says so, or a promise is broken.
func (w *world) runUntil(done func() bool) {
	for !done() && w.failure == nil {
		e := w.queue.next()
		if e.at > limit {
			w.fail("liveness", "the run did not end within %v", limit)
			return
		}
		w.now = e.at
		w.happened.Add(1)
		w.happen(e)
	}
}

// happen runs one event. A node that panics has broken a promise: that ends this run, but not the
// other runs in the process.
func (w *world) happen(e event) {
	defer w.panicked()
	switch h := e.host; {
	case h == nil:
		e.do()
	case h.life != e.life || h.process == nil:
	case h.paused > 0:
		h.held = append(h.held, e.do)
	default:
		w.acting = h
		e.do()
	}
}

// fail ends the run.
func (w *world) fail(checker, format string, args ...any) {
	if w.failure == nil {
		w.failure = &check.Finding{Checker: checker, Verdict: check.Violation, Reason: fmt.Sprintf(format, args...)}
		w.tell("=> %s", w.failure.Reason)
	}
}

func (w *world) tell(format string, args ...any) {
	w.narrative = append(w.narrative, line{w.now, w.name + fmt.Sprintf(format, args...)})
}

// running returns the hosts that have a process, apart from those of another history.
func (w *world) running() []*host {
	return slicesx.Filter(w.hosts, func(h *host) bool { return h.process != nil && !h.isOutsider() })
}

// strict reports whether every acknowledged write must survive. That takes acknowledgement by a
// majority, and leaders that are chosen with care.
func (w *world) strict() bool {
	return (w.elects || 2*w.plan.Acks > w.plan.Nodes) && !w.careless
}
