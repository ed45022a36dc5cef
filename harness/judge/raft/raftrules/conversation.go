package raftrules

import (
	"context"
	"encoding/json"
	"fmt"
	"runtime"
	"strings"
	"sync"
	"time"

	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/rig/curl"
	"zeyrho/harness/rig/history"
)

const (
	// maxWait is how long a node may take to do what it must. It allows for election timeouts of
	// up to two seconds, twice over.
	maxWait = 5 * time.Second
	// initialWatchTime is how long a node is given, at first, to do what it must not.
	initialWatchTime = 250 * time.Millisecond
	// pollInterval is how often a wait looks at something other than the node's messages.
	pollInterval = 20 * time.Millisecond
	// termJump is how far the played nodes jump ahead, so that a node's own elections do not get there first.
	termJump = 100
)

// conversation is one node, and the others that are played for it. Only one goroutine speaks.
type conversation struct {
	*suite
	ctx        context.Context
	cancel     func()
	rec        *history.Recorder
	client     *curl.Client
	tasks      sync.WaitGroup // the played nodes' servers, and clients
	woken      chan struct{}  // see wake
	skipsQueue bool           // others wait for it, so it does not wait to be admitted

	drawn         circumstances
	yieldsSamples bool     // played leaders will send its entries or its snapshot in other conversations
	sentSample    bool     // a played node has sent the node the store's sample snapshot
	writes        []*write // in order; none if it yields samples

	clusterSize int           // how many nodes the cluster has
	watchTime   time.Duration // how long watchMessages takes

	node           Node
	nodeID         int       // the node's number; 0 while it does not run
	started        time.Time // when its latest start began
	clients, nodes string
	peerPorts      *peerPorts
	playedCluster

	breach           *raftwatch.Breach // the first that review has found, or nil
	eventsUpToBreach []history.Event
	breachedAt       time.Time
	endsAtBreach     bool // otherwise the script goes on, because its own rule gives better advice

	verdict           Verdict
	observed          string
	symptom           symptom
	lacksPrerequisite bool // see skipUnlessPrerequisite
	routeMissing      bool // a message got the status for an unknown path or method
	replyUnreadable   bool // a reply could not be read, which has nothing to do with the rule
	failureUnrelated  bool // what went wrong need not be the rule's doing
	restsOnClock      bool // the node did not act in time
	retryable         bool // a timer got in the way, so another attempt may tell more
}

func (s *suite) newConversation(ctx context.Context) *conversation {
	c := &conversation{suite: s, rec: history.NewRecorderBy(history.Header{}, s.Now), clusterSize: 3, watchTime: initialWatchTime, verdict: Kept}
	c.loses, c.sentEntries = nothing, map[raftwatch.Position]json.RawMessage{}
	c.opening, c.playedEntries = s.sampledLog, map[raftwatch.Position]playedEntry{}
	c.woken = make(chan struct{}, 1)
	s.begun.Add(1)
	c.ctx, c.cancel = context.WithCancel(ctx)
	c.client = curl.Over(s.network).WithoutRedirects()
	return c
}

// run speaks, and then takes back a complaint that may be the judge's own doing.
func (c *conversation) run(script func(*conversation)) {
	c.speak(script)
	c.excuseGuesses()
	c.excuseForeignSnapshot()
}

// speak calls script in a goroutine of its own, which end can end.
func (c *conversation) speak(script func(*conversation)) {
	var speaker sync.WaitGroup
	speaker.Go(func() { script(c) })
	speaker.Wait()
}

// close kills the node before anybody hangs up on it, so that it has nothing to complain about.
func (c *conversation) close() {
	if c.node != nil {
		c.node.Kill()
	}
	c.cancel()
	c.tasks.Wait()
	c.done.Add(1)
	if c.node != nil && !c.skipsQueue {
		c.admission.Leave()
	}
}

const hintMissingRoute = "An HTTP server gives that status if it has no route for the request. Register a handler for POST at exactly that path. " +
	"A handler must answer 200, even if it refuses the message."

func (c *conversation) result(r rule) Result {
	sentence := r.sentence
	if c.failureUnrelated && sentence != "" {
		sentence = "That happened in the test of this rule, which need not be the cause: " + sentence
	}
	if c.replyUnreadable {
		sentence = ""
	}
	if c.routeMissing {
		sentence = hintMissingRoute
	}
	return Result{
		Task: fmt.Sprintf("%02d.%d", r.stage, r.task), Name: r.name, Rule: sentence, sentence: r.sentence,
		Verdict: c.verdict, Observed: c.observed, Events: c.rec.History().Events, Node: c.node, symptom: c.symptom, nodeActivity: c.nodeActivity,
		RestsOnClock: c.restsOnClock && c.verdict == Broken, failureUnrelated: c.failureUnrelated, lacksPrerequisite: c.lacksPrerequisite,
	}
}

// end ends the conversation with a verdict. Once the run is over, the judge kills nodes and hangs up,
// so nothing that happens then is the node's fault.
func (c *conversation) end(v Verdict, format string, args ...any) {
	c.verdict, c.observed = v, fmt.Sprintf(format, args...)
	if v == Broken && c.ctx.Err() != nil {
		c.verdict, c.observed = Unknown, context.Cause(c.ctx).Error()
	}
	if c.verdict == Broken {
		c.symptom = c.observeSymptom()
	}
	runtime.Goexit()
}

// require ends the conversation with a broken rule, unless ok is set. The text continues "Your node".
func (c *conversation) require(ok bool, format string, args ...any) {
	if !ok {
		c.end(Broken, format, args...)
	}
}

// failUnrelated is like require, for a node that has ended or does not reply. Nothing shows that the rule is the cause.
func (c *conversation) failUnrelated(format string, args ...any) {
	c.failureUnrelated = true
	if c.node.Ended() != "" {
		c.showLastCopy()
	}
	wasKilled := strings.Contains(c.node.Ended(), "SIGKILL")
	if wasKilled && c.admission.Running() > 1 && c.RanOutOfMemory != nil && c.RanOutOfMemory() {
		c.setAside("this machine ran out of memory while the judge ran many nodes, and yours was killed")
	}
	c.end(Broken, format, args...)
}

// skipUnlessPrerequisite skips the rule, unless the store has what its conversation builds on. Every right store has that.
func (c *conversation) skipUnlessPrerequisite(has bool, what string) {
	if !has {
		c.lacksPrerequisite = true
		c.end(Skipped, "needs %s", what)
	}
}

// skipUnlessApplicable skips the rule, unless it can be asked of this store. A right store may give either answer.
func (c *conversation) skipUnlessApplicable(can bool, otherwise string) {
	if !can {
		c.end(Skipped, "%s", otherwise)
	}
}

// abandonForTimer gives up this attempt: the node's timer ran out before the moment that the rule is about.
func (c *conversation) abandonForTimer() {
	c.noteIfLeaderGaveUp()
	c.retryable = true
	c.end(Unknown, "your node's election timer kept firing first")
}

// mayTellMore reports whether another attempt is called for. A broken rule stays broken.
func (c *conversation) mayTellMore() bool { return c.retryable && c.verdict != Broken }

// endOnTimeout ends the conversation because the node has not done something for as long as maxWait.
// Heartbeats do not rule out a hold-up: the one reply that mattered may still have come too late.
func (c *conversation) endOnTimeout(what string) {
	gaveUp := time.Now()
	c.examineLateNode()
	c.endIfHeldUp(gaveUp.Add(-maxWait), gaveUp, what)
	c.end(Broken, "%s (the judge waited %v)%s", what, maxWait, c.peerPorts.describeMisfit())
}

// endIfHeldUp ends the conversation without a verdict if a hold-up from since to until explains the complaint, which
// continues "Your node". Otherwise it notes that the complaint rests on the clock.
func (c *conversation) endIfHeldUp(since, until time.Time, complaint string) {
	if c.node.Starved(since, until) {
		c.setAside("this machine was too busy to tell why your node " + complaint)
	}
	c.restsOnClock = true
}

// setAside ends the conversation without a verdict, although the node seems to have failed.
func (c *conversation) setAside(why string) {
	if c.SetAside != nil && c.ctx.Err() == nil {
		c.SetAside(why)
	}
	c.end(Unknown, "%s", why)
}

// endIfStopped ends the conversation if the run or the node has ended.
func (c *conversation) endIfStopped() {
	if c.ctx.Err() != nil {
		c.end(Unknown, "%v", context.Cause(c.ctx))
	}
	if how := c.node.Ended(); how != "" {
		c.failUnrelated("%s", how)
	}
}

// startNode starts the node as number id, on whatever its directory holds.
func (c *conversation) startNode(id int) {
	c.claimNode()
	c.addPeers(id)
	c.startInClusterOf(id, c.openPeerPorts(id))
}

// claimNode gives the conversation its node, unless it has one. Call it before waiting for the sample snapshot. Otherwise
// a long conversation loses its place in the queue, and the whole test waits for it at the end.
func (c *conversation) claimNode() {
	if c.node == nil {
		if !c.skipsQueue {
			c.admission.Enter(c.ctx)
		}
		c.node = c.NewNode()
		c.endIfStopped() // it may have waited long for its place
	}
}

func (c *conversation) startInClusterOf(id int, peers map[int]string) {
	c.claimNode()
	var err error
	c.nodeID, c.nodeLeads, c.hasChanged, c.started = id, false, false, time.Now()
	c.clients, c.nodes, err = c.node.Start(id, peers)
	if err != nil && c.node.Ended() == "" {
		c.endIfHeldUp(c.started, time.Now(), "did not start")
	}
	if err != nil {
		c.failUnrelated("%v", err)
	}
}

// startAsFollower starts the node, unless it runs.
func (c *conversation) startAsFollower() {
	if c.nodeID == 0 {
		c.startNode(c.followerID())
	}
}

// followerID returns the number with which the node starts as a follower. Where there are no elections, node 1 would lead.
func (c *conversation) followerID() int {
	if c.holdsElections {
		return 1 + c.drawn.nodeOffset%c.clusterSize
	}
	return 2
}

// restartNode kills the node and starts it again as number id.
func (c *conversation) restartNode(id int) {
	c.node.Kill()
	c.rec.Event(history.Event{Kind: history.Fault, Node: raftwatch.NodeName(c.nodeID), Text: "kill -9, and a restart as " + raftwatch.NodeName(id)})
	c.watch.RecordRestart(c.nodeID, false)
	c.startNode(id)
}

// maxLag is how much longer than its limit a wait may take, because the judge has not got to run.
const maxLag = 20 * time.Second

// happensWithin passes each of the node's messages to done, and nil now and then, until done returns true.
// It reports whether that happened within limit. A message that done leaves alone is settled.
func (c *conversation) happensWithin(limit time.Duration, done func(*call) bool) bool {
	ticker := time.NewTicker(pollInterval)
	defer ticker.Stop()
	began, messages := time.Now(), 0
	for polls := limit / pollInterval; polls > 0; { // no clock: time in which the judge did not run must not count
		var m *call
		select {
		case m = <-c.peerPorts.calls:
			c.noteRequest(m)
			messages++
		case <-c.woken:
		case <-ticker.C:
			polls--
			if took := time.Since(began); took > limit+maxLag {
				c.end(Unknown, "the judge fell behind, while your node sent %d messages in %.0f s. If that is a flood, wait before you repeat a call", messages, took.Seconds())
			}
			c.endIfStopped()
			c.review()
		}
		happened := done(m)
		c.settle(m)
		if happened {
			return true
		}
	}
	return false
}

// wake makes happensWithin look at its condition before the next poll. Any goroutine may call it.
func (c *conversation) wake() {
	select {
	case c.woken <- struct{}{}:
	default:
	}
}

// awaitOrFail is like happensWithin, for something that the node must do. A leader that begins an election has
// given up for want of replies, as it may.
func (c *conversation) awaitOrFail(otherwise string, done func(*call) bool) {
	c.awaitOrExplain(func() string { return otherwise }, done)
}

// awaitOrExplain is like awaitOrFail, for a complaint that depends on what the node has done instead.
func (c *conversation) awaitOrExplain(complain func() string, done func(*call) bool) {
	happened := c.happensWithin(maxWait, func(m *call) bool {
		if c.nodeLeads && m.isKind(raftwatch.RequestVote) && m.Term > c.term {
			c.abandonForTimer()
		}
		return done(m)
	})
	if !happened {
		c.endOnTimeout(complain())
	}
}

// watchMessages passes the node's messages to check for a while. That nothing happens then proves nothing: see evidence.go.
func (c *conversation) watchMessages(check func(*call)) {
	c.happensWithin(c.watchTime, func(m *call) bool {
		check(m)
		return false
	})
}

// pause gives the node a moment to act on what it has just heard.
func (c *conversation) pause() { c.happensWithin(2*pollInterval, func(*call) bool { return false }) }
