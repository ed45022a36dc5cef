package raftrules

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/power"
	"zeyrho/harness/util/slicesx"
)

// The files crash*.go ask what a power failure between two calls to the disk does to a node. A script takes a
// node through some operations, while its disk is recorded and its guarantees are noted. Package power works out
// what a power failure could have left at each moment. Another node is started on each such image, and
// is held to the guarantees that had been made by then.

// RecordedNode is a Node whose changes to its directory can be recorded.
type RecordedNode interface {
	Node
	// RecordStarts has every later start recorded. Their syncs do not wait for the real disk, which the many
	// images keep busy: a node that waited there would seem not to answer.
	RecordStarts()
	// Recording returns what the latest start has done so far.
	Recording() (*power.Recording, error)
	// SlowSyncs makes every later sync of that start take that much longer.
	SlowSyncs(by time.Duration)
}

// CrashResult is the outcome of a test about crash points. Observed continues "Your node".
type CrashResult struct {
	Result
	Failures []PowerFailure // what led to a broken guarantee, in order; nil if the node failed without any

	Tried, Found int      // how many different images were tried, of how many
	Untested     []string // what could not be tested of this store
	RecordingErr error    // why the disk could not be recorded; if set, nothing was asked
}

// PowerFailure is a power failure in a conversation.
type PowerFailure struct {
	power.Crash
	Operation string // continues "The power failed", such as "during a vote"

	SplitsWrite bool // the store has kept a part of a request: some of its keys, or its keys without its answer
}

// tears returns how many writes f has torn.
func (f PowerFailure) tears() int {
	return slicesx.Count(f.Losses, func(loss power.Loss) bool { return loss.Cause == cause.LostPart })
}

// crashTest is what differs between the tests about a node and about a single server.
type crashTest struct {
	scripts []func(*recordedConversation)
	recover func(*recordedConversation) // holds a node that is started on an image to its guarantees

	// compactions holds further scripts, which differ only in the last write before a compaction.
	compactions []func(*recordedConversation)

	// images is for the images of the scripts, and recoveryImages for the images of the starts on those.
	images, compactionImages, recoveryImages budget
	// timeLimit is how long images are begun. A store that is slow to start gets fewer.
	timeLimit time.Duration
}

// budget is how many images are tried: the usual number, or up to most if it takes more to have each kind of crash.
type budget struct{ usual, most int }

// crashCase is an image, and the guarantees that a node on it must keep.
type crashCase struct {
	failures []PowerFailure // the last has left the image
	claim
}

func (c crashCase) last() PowerFailure { return c.failures[len(c.failures)-1] }

// crashRun is one run of a crashTest.
type crashRun struct {
	*suite
	rng      *rand.Rand
	known    map[caseKey]bool
	deadline time.Time // after which no image is begun
	CrashResult
}

type caseKey struct {
	image uint64
	guarantees
}

func (j Judge) newCrashRun(ctx context.Context) *crashRun {
	return &crashRun{suite: j.newSuite(ctx, newLoopback(j.Map)), rng: rand.New(rand.NewPCG(j.Seed, 0)), known: map[caseKey]bool{}}
}

// ask runs the scripts and tries their images, and the images of the conversations in earlier.
func (r *crashRun) ask(q crashTest, earlier ...*recordedConversation) CrashResult {
	fromEmpty := func(script func(*recordedConversation)) *recordedConversation { return r.converse(crashCase{}, script) }
	held := slicesx.MapConcurrently(slices.Concat(q.scripts, q.compactions), fromEmpty)
	if slices.ContainsFunc(held, r.endsTest) {
		return r.CrashResult
	}

	scripts, compactions := slices.Concat(earlier, held[:len(q.scripts)]), held[len(q.scripts):]
	for _, c := range scripts {
		r.Untested = append(r.Untested, slices.Compact(c.untested)...)
	}

	r.deadline = time.Now().Add(q.timeLimit)
	cases := r.chooseCases(scripts, q.images)
	inCompactions := r.chooseCases(compactions, q.compactionImages)
	if len(compactions) > 0 && len(inCompactions) == 0 {
		r.Untested = append(r.Untested, "your node did not compact its log right after a commit, so the power never failed at that moment")
	}
	cases = append(cases, inCompactions...)
	recoveries, kept := r.tryCases(cases, q.recover)
	if kept { // if the time is up, this notes an untested part
		_, kept = r.tryCases(r.chooseCases(recoveries, q.recoveryImages), q.recover)
	}
	if kept {
		r.Verdict = Kept
	}
	return r.CrashResult
}

// converse holds a conversation with a node that starts on the image of a case, again if it could not be told.
func (r *crashRun) converse(from crashCase, script func(*recordedConversation)) (c *recordedConversation) {
	for attempt := range maxAttempts {
		c = &recordedConversation{conversation: r.newConversation(r.ctx), from: from, now: from.claim, isRetry: attempt > 0}
		c.run(func(*conversation) { script(c) })
		c.close()
		if !c.mayTellMore() {
			break
		}
	}
	return c
}

// endsTest reports whether c has gone wrong and, if so, makes that the result.
func (r *crashRun) endsTest(c *recordedConversation) bool {
	if c.verdict == Kept {
		return false
	}
	r.Result, r.Failures, r.RecordingErr = c.result(rule{}), c.from.failures, c.recordingErr
	if c.splitsWrite {
		r.Failures[0].SplitsWrite = true
	}
	return true
}

// chooseCases returns some of the new cases that the conversations give. It takes each kind of
// crash before it takes a second of any. Among equals, those that lose nothing come first: they are the easiest to follow.
// A write that is lost whole comes before one that is torn, so that a tear is blamed only if it takes a tear.
func (r *crashRun) chooseCases(conversations []*recordedConversation, allowed budget) []crashCase {
	var found []crashCase
	for _, c := range conversations {
		for _, one := range c.cases(r.rng) {
			if key := (caseKey{one.last().Hash(), one.guarantees}); !r.known[key] {
				r.known[key] = true
				found = append(found, one)
			}
		}
	}

	rank := map[int]int{} // by index into found: how many of its kind are preferred to it
	taken := map[string]int{}
	order := r.rng.Perm(len(found))
	for _, i := range order {
		if kind := found[i].last().Kind; kind != "" {
			kind += found[i].atStake()
			taken[kind]++
			rank[i] = taken[kind]
		}
	}
	kinds := len(found) - len(rank) + len(taken) // a crash without a kind is one of its own
	limit := min(max(allowed.usual, kinds), allowed.most)
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(rank[a], rank[b]) })
	order = order[:min(limit, len(order))]
	slices.SortFunc(order, func(a, b int) int {
		x, y := found[a].last(), found[b].last()
		return cmp.Or(cmp.Compare(max(1, rank[a]), max(1, rank[b])), cmp.Compare(len(x.Losses), len(y.Losses)), cmp.Compare(x.tears(), y.tears()), cmp.Compare(a, b))
	})

	r.Found += len(found)
	return slicesx.Map(order, func(at int) crashCase { return found[at] })
}

// tryCases holds a conversation for each case, up to the first that goes wrong. It reports whether none did.
func (r *crashRun) tryCases(cases []crashCase, script func(*recordedConversation)) (held []*recordedConversation, kept bool) {
	held = make([]*recordedConversation, len(cases))
	for i := range cases {
		if held[i] == nil {
			r.converseSideBySide(cases[i:], held[i:], script)
		}
		if held[i] == nil {
			r.Untested = append(r.Untested, fmt.Sprintf("there was time for only %d of the power failures", r.Tried))
			return nil, true
		}
		if held[i].verdict == Unknown { // many nodes at once can be too much for a small machine
			held[i] = r.converse(cases[i], script)
		}
		r.Tried++
		if broken := slices.IndexFunc(held, endedBroken); broken > i && held[i].verdict != Kept && held[i].verdict != Broken {
			i = broken // a case that stays open must not hide it
		}
		if r.endsTest(held[i]) {
			return nil, false
		}
	}
	return held, true
}

func endedBroken(c *recordedConversation) bool { return c != nil && c.verdict == Broken }

// converseSideBySide fills the gaps in held, in order, until a conversation has gone wrong or the time is up.
func (r *crashRun) converseSideBySide(cases []crashCase, held []*recordedConversation, script func(*recordedConversation)) {
	const sideBySide = 32 // most of them wait for an election
	var next atomic.Int64
	var failed atomic.Bool
	var all sync.WaitGroup
	for range sideBySide {
		all.Go(func() {
			for !failed.Load() && time.Now().Before(r.deadline) {
				i := int(next.Add(1)) - 1
				if i >= len(cases) {
					return
				}
				if held[i] == nil {
					held[i] = r.converse(cases[i], script)
					failed.CompareAndSwap(false, held[i].verdict != Kept)
				}
			}
		})
	}
	all.Wait()
}

// recordedConversation is a conversation with a node whose disk is recorded.
type recordedConversation struct {
	*conversation
	from    crashCase // zero for a node that starts with an empty directory
	isRetry bool

	splitsWrite bool       // see PowerFailure
	collected   *leaderLog // keeps what the node sends as a leader, or is nil
	untested    []string   // what could not be tested

	now       claim
	claims    []claim // in order; each holds until the next
	recording *power.Recording
	// lastMoment is the last moment of the recording at which the power may fail. If there has been a power
	// failure already, only the changes before recoveredAt may be unsynced: the scripts have tried the others.
	lastMoment, recoveredAt int
	recordingErr            error

	leavesOut func(power.Crash) bool // picks the failures that other scripts try; may be nil
}

// claim says what a node has said that it will keep, and what it is doing, from one moment of its recording on.
type claim struct {
	guarantees
	since     int
	answers   int // how many answers the guarantees rest on
	operation string
}

// syncDelay is how long a sync takes at least in a script. An answer that does not wait for it gets out sooner.
const syncDelay = 5 * time.Millisecond

// startRecorded calls start, which must start the node, on the image that the conversation is about.
func (c *recordedConversation) startRecorded(start func()) {
	c.claimNode()
	if c.now.fiveNodes {
		c.clusterSize = 5
	}
	c.now.since, c.now.operation = 0, "during the first start"
	if c.from.failures != nil {
		c.now.operation = "during the restart"
		c.restore(c.from.last().Image)
		c.node.NotePowerFailures(c.from.failures)
	}
	c.claims = []claim{c.now}
	c.recordedNode().RecordStarts()
	start()
	if c.from.failures == nil {
		c.recordedNode().SlowSyncs(syncDelay)
	}
}

func (c *recordedConversation) recordedNode() RecordedNode { return c.node.(RecordedNode) }

func (c *recordedConversation) restore(image power.Image) {
	if err := image.Restore(c.node.Dir()); err != nil {
		c.end(Unknown, "%v", err)
	}
}

// moment returns the number of changes that the node has made to its files.
func (c *recordedConversation) moment() int {
	c.recording, c.recordingErr = c.recordedNode().Recording()
	if c.recordingErr != nil {
		c.end(Unknown, "%v", c.recordingErr)
	}
	return c.recording.Len()
}

// begin notes that the node is about to be asked for an operation. It is held to c.now from its next change on.
func (c *recordedConversation) begin(operation string) {
	c.now.since, c.now.operation = c.moment()+1, "during "+operation
	c.claims = append(c.claims, c.now)
}

// answered notes that the node has answered. It is held to c.now from this moment on.
func (c *recordedConversation) answered(operation string) {
	c.now.answers++
	c.now.since, c.now.operation = c.moment(), "just after "+operation
	c.claims = append(c.claims, c.now)
	c.lastMoment = c.now.since
}

// failPowerAgain cuts the power, which loses every unsynced change. It returns the hash of what is left.
func (c *recordedConversation) failPowerAgain() (image uint64) {
	c.endIfStopped()
	c.moment()
	c.node.Kill()
	crash := c.recording.Durable()
	c.restore(crash.Image)
	c.from.failures = append(slices.Clip(c.from.failures), PowerFailure{Crash: crash, Operation: "when it had accepted further writes"})
	c.node.NotePowerFailures(c.from.failures)
	c.rec.Event(history.Event{Kind: history.Fault, Node: raftwatch.NodeName(c.nodeID), Text: "the power fails again"})
	return crash.Hash()
}

// cases returns a case for each different image that a power failure in this conversation could have left.
// If one could be left at several moments, it is held to the latest answer.
func (c *recordedConversation) cases(rng *rand.Rand) []crashCase {
	earlier := c.from.failures[:max(0, len(c.from.failures)-1)] // without that of failPowerAgain
	var answeredAt []int
	for i := 1; i < len(c.claims); i++ {
		if c.claims[i].answers > c.claims[i-1].answers {
			answeredAt = append(answeredAt, c.claims[i].since)
		}
	}

	byImage := map[uint64]crashCase{}
	for crash := range c.recording.Crashes(rng, answeredAt...) {
		if crash.Moment > c.lastMoment {
			break
		}
		if len(earlier) > 0 && crash.Moment > c.recoveredAt && crash.OldestUnsynced >= c.recoveredAt {
			continue
		}
		if c.leavesOut != nil && c.leavesOut(crash) {
			continue
		}
		held := c.claimAt(crash.Moment)
		hash := crash.Hash()
		old, found := byImage[hash]
		if found && old.last().Kind == "" {
			crash.Kind = ""
		}
		if len(earlier) > 0 { // the same repair follows many failures
			crash.Kind = cmp.Or(crash.Kind, crash.When)
		}
		if !found || held.answers > old.answers || len(crash.Losses) < len(old.last().Losses) {
			byImage[hash] = crashCase{append(slices.Clip(earlier), PowerFailure{Crash: crash, Operation: held.operation}), held}
		}
	}
	return slices.SortedFunc(maps.Values(byImage), func(a, b crashCase) int {
		return cmp.Or(cmp.Compare(a.last().Moment, b.last().Moment), cmp.Compare(fmt.Sprint(a.last().Losses), fmt.Sprint(b.last().Losses)))
	})
}

func (c *recordedConversation) claimAt(moment int) (held claim) {
	for _, one := range c.claims {
		if one.since <= moment {
			held = one
		}
	}
	return held
}
