// Package raftrules tests one node of a reader's Raft, rule by rule: the tests rules and crash-points.
//
// For each rule it starts one node and plays the others, so that every message arrives at the
// very moment that the rule is about. It knows only the names that the pages from scratch give to
// messages. Commands and snapshots are opaque: it takes a sample from the node and sends that back.
// What a store's further fields mean, it learns from the store's own nodes (fields*.go).
//
// The played nodes are right Rafts (peer.go), so a conversation only chooses whose timer runs out, and which
// messages are late or lost. The written conversations (rules*.go) follow the pages, task by task. Most are
// held a second time, with a node whose log is only a snapshot, and a few with other numbers (rules_variants.go).
// In the random ones (random*.go), a seed
// chooses. In all of them, package raftwatch judges what the node says to nodes, and writes.go what it says to
// clients. They share one ending (ending.go), and the seed draws what their plots leave open (draws.go).
//
// A rule is broken in one of two ways. Either the node says something that no right Raft could say,
// which is wrong on any machine. Or it does not act although it is prompted again and again, which
// counts only if it happens again with no other node running, on a machine that is not busy. One bug
// may break many rules: causes.go groups them.
//
// A rule is kept only if the moment that it is about came, and the node was seen to act rightly after
// it. For a rule that forbids something, evidence.go says what counts as that.
//
// # What the played nodes send
//
// A played leader's log begins as the store's own leader's did, and goes on with copies of one write.
// A copy differs only in its index, its term, and any field that rose by one from each of three equal
// writes to the next. A trace shows such a counter.
//
// To learn what further fields mean, it provokes each kind of reply from two of the store's nodes, and
// looks for a meaning that explains every value. A played node can fill in:
//
//   - in any message: a constant, its sender, its receiver;
//   - in a request: a serial number, the number of entries, the last of their indexes;
//   - in a reply: an echo of the request, the match index, the end of its log, its commit index, its vote;
//   - in a refusal: the conflicting term, where that term begins, the last entry that could match.
//
// # What varies
//
// The second round, on a log that is only a snapshot, omits the rules that set up their own snapshot,
// those that are not about the log, and the one about large entries.
//
// In a random conversation, the played nodes campaign, send entries and snapshots, and answer late,
// twice or never. Clients send gets, lists, puts, conditional puts and, at stage 08, transactions, of
// mixed sizes. The node compacts its log, is deposed while clients wait, and is restarted. Most
// random conversations end with a restart, and so do a few written ones.
//
// The seed also draws the node's number, the size of a value, whether entries are committed in their
// own term or in a later one, and which conversations end with a restart.
package raftrules

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"zeyrho/harness/judge/program/hang"
	"zeyrho/harness/judge/raft/mapping"
	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/judge/requests"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/util/admission"
)

// Name is the name of the test, and of its checker. It is also the kind of event that holds the
// line for one rule.
const Name = "rules"

// Node is a store's program with a directory of its own, which outlives each start.
type Node interface {
	// Start starts the program as node id and waits until it listens. peers holds the addresses of
	// the other nodes, by their numbers. It returns the addresses for clients and for other nodes.
	Start(id int, peers map[int]string) (clients, nodes string, err error)
	// Kill ends the program at once, if it runs.
	Kill()
	// Ended describes how the program has ended by itself, or returns "".
	Ended() string
	// LastWords returns the error that the program has printed in a traceback, or as it ended by itself, and the
	// lines that show it. Both are empty if there is none.
	LastWords() (summary string, lines []string)
	// Starved reports whether the machine was too busy, from since to until, to blame the program.
	Starved(since, until time.Time) bool
	// Dir returns the directory.
	Dir() string

	// ExamineSilence ends the whole run if the node hangs.
	ExamineSilence(probe hang.Probe, conversation []history.Event)
	// AwaitPort waits until the node, which can reach a quorum, listens for clients. It ends the whole run if the node has stalled.
	AwaitPort() error
	// NotePowerFailures says which failures have left the files of the node's next start.
	NotePowerFailures([]PowerFailure)
}

// Judge holds what conversations need from outside.
type Judge struct {
	Stage   int          // the stage whose rules are asked, from 5 on
	Task    int          // the last task of that stage's page whose rules are asked; 0 means all
	Seed    uint64       // decides the moves of the random conversations
	NewNode func() Node  // returns a node with an empty directory
	Now     func() int64 // the clock of the run's history

	Forms []requests.Form // what clients may ask, apart from a plain put and get

	Map      mapping.Map // how the store's messages differ from those of the pages
	AnyRaft  bool        // the store was not written along the pages, so their habits are only advice
	FailFast bool        // Ask ends as soon as any written rule is broken; not with AnyRaft

	Progress func(done, begun int) // if set, it is called now and then with the number of conversations
	SetAside func(why string)      // if set, it is told of each conversation whose complaint this machine explains

	RanOutOfMemory func() bool // if set, it reports whether this machine has killed a program for want of memory
}

// Verdict is the outcome of checking a rule. Its value is the mark that begins the rule's line.
type Verdict string

// The verdicts.
const (
	Kept    Verdict = "✓"
	Broken  Verdict = "✗"
	Unknown Verdict = "?" // the node or the machine was too slow to tell
	Skipped Verdict = "–" // the rule cannot be asked of this store, or is only advice
)

// Result is the outcome of the conversation about one rule.
type Result struct {
	Task         string // the page and the task that teach the rule, such as "07.4"
	Name         string // the rule in a few words
	Rule         string // the rule in a sentence, with its reason
	Verdict      Verdict
	Observed     string          // what happened, unless the rule was kept
	Events       []history.Event // the conversation
	Node         Node            // nil if none was started
	RestsOnClock bool            // the node has broken the rule only by not acting in time
	Brief        string          // for a broken rule that needs it even if it is not the first: Observed, in a sentence

	symptom           symptom  // zero unless the rule was broken
	ending            *Result  // nil unless the rule of a written conversation was kept
	nodeActivity      activity // what the node was seen to do
	sentence          string   // Rule, without what it says about the circumstances
	failureUnrelated  bool     // the node has ended, or has not replied
	lacksPrerequisite bool     // it was skipped for want of something that every right store has
}

// BlocksGreenVerdict reports whether r stands in the way of a green verdict, although its rule was not seen to be broken.
func (r Result) BlocksGreenVerdict() bool { return r.Verdict == Unknown || r.lacksPrerequisite }

// IsCertain reports whether the node has said or done something that no right node could, on any machine.
func (r Result) IsCertain() bool { return r.Verdict == Broken && !r.RestsOnClock }

// ForeignProtocolError is the error for a store that does not speak the messages of the pages.
type ForeignProtocolError struct{ Lacks string }

func (f ForeignProtocolError) Error() string { return "the store has no " + f.Lacks }

// maxAttempts is how often a conversation is begun if a timer keeps getting in its way.
const maxAttempts = 4

// Ask returns a result for each rule of the stage, in the order of the pages, then one for a log that is only a snapshot,
// one for the random conversations, and one for the endings. If no node can be started, or it campaigns without a pause, it returns only that result. The error is a ForeignProtocolError.
func (j Judge) Ask(ctx context.Context) ([]Result, error) {
	n := newLoopback(j.Map)
	if j.FailFast {
		if first, found := j.newSuite(ctx, n).askUntilBroken(); found {
			return []Result{first}, nil
		}
	}
	results, err := j.newSuite(ctx, n).askAll()
	if !j.AnyRaft { // otherwise each of the Causes is explained
		pointToLaterRule(results)
	}
	return results, err
}

// maxNodes is how many nodes may run at once on a machine that keeps up.
const maxNodes = 60

func (j Judge) newSuite(ctx context.Context, n network) *suite {
	s := &suite{Judge: j, ctx: ctx, network: n, admission: admission.NewGate(maxNodes), snapshotTaken: make(chan struct{})}
	s.requestsSeen, s.requestForms, s.replyForms = map[sampleKind][]observation{}, map[sampleKind]form{}, map[replyKind]form{}
	s.samples = map[sampleKind]jsonObject{}
	s.endSampling = sync.OnceFunc(func() { close(s.snapshotTaken) })
	return s
}

// suite is what all conversations with one store share.
type suite struct {
	Judge
	dialect
	ctx       context.Context
	network   network
	admission *admission.Gate

	begun, done           atomic.Int64 // conversations
	commitsBeyondMessages atomic.Bool  // its leader has sent a LeaderCommit beyond the end of the message

	snapshotTaken chan struct{} // closed once cutsLog and snapshot are final
	endSampling   func()        // closes it
	cutsLog       bool
	snapshot      *call             // an InstallSnapshot that the store has sent, or nil
	snapshotLog   []json.RawMessage // the entries that it stands for
	membersProbe  membersProbe
	missedCut     bool // a leader has not cut its log where that snapshot ends; only one rule uses it

	// The entries and the InstallSnapshots of a whole log, if the store has shown one. They are sent in place of the samples.
	ownEntries, ownSnapshots map[raftwatch.Position]json.RawMessage
}

// hasTerms reports whether messages have terms. A store may have come further than the stage that is asked.
func (s *suite) hasTerms() bool { return s.Stage >= 7 || s.holdsElections }

// pointToLaterRule helps if the first broken rule has only seen the node end or fall silent, and so may not be the cause.
// Only the first ✗ is explained, so it gets the sentence of a later one too: if possible, of one that has seen more.
func pointToLaterRule(results []Result) {
	first := slices.IndexFunc(results, isBroken)
	if first < 0 || !results[first].failureUnrelated || results[first].Rule == hintMissingRoute {
		return
	}
	later := slices.DeleteFunc(slices.Clone(results[first+1:]), func(r Result) bool { return r.Verdict != Broken || r.sentence == "" || r.Rule == hintMissingRoute })
	if len(later) == 0 {
		return
	}
	telling := slices.IndexFunc(later, func(r Result) bool { return !r.failureUnrelated })
	if telling < 0 {
		results[first].Rule += fmt.Sprintf(" Your node also ends or fails to reply in the test of “%s”: %s", later[0].Name, later[0].sentence)
		return
	}
	results[first].Rule += fmt.Sprintf(" Your node also fails “%s”, which may be the cause instead: %s", later[telling].Name, later[telling].sentence)
}
