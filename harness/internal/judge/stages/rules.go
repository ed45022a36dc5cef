package stages

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"sync"
	"time"

	"zeyrho/harness/check"
	"zeyrho/harness/history"
	"zeyrho/harness/internal/cause"
	"zeyrho/harness/internal/judge/guide"
	"zeyrho/harness/internal/judge/raft/raftrules"
	"zeyrho/harness/internal/rig"
	"zeyrho/harness/real"
)

// conversationsQuestion asks about the rules of a stage.
func conversationsQuestion(stage int) rig.Scenario {
	return rig.Scenario{
		Name:     raftrules.Name,
		Question: "The judge plays the other nodes, and talks to yours: does it follow each rule?",
		Cells: []rig.Cell{{
			Bare: true, StartsNothing: true,
			Run:      func(r *rig.Run) { runConversations(r, stage) },
			Checkers: []check.Checker{check.Witness(raftrules.Name)},
		}},
		Traits: guide.Traits{RunsAlone: true, ListsRules: true},
	}
}

func newLoneNodes(r *rig.Run) *loneNodes {
	starts := 2 * runtime.NumCPU()
	if r.Runner.IsDisabled(cause.ConcurrentStarts) {
		starts = 1
	}
	return &loneNodes{r: r, y: yours(r), startSlots: make(chan struct{}, starts)}
}

// newJudge returns a judge for the rules of a stage, which gets its nodes from newNode.
func (l *loneNodes) newJudge(stage int, newNode func() raftrules.Node) raftrules.Judge {
	return raftrules.Judge{
		Stage: stage, Seed: l.r.Seed, NewNode: newNode, Now: l.r.Rec.Now,
		Map: l.y.Map, AnyRaft: l.y.AnyRaft, FailFast: l.y.FailFast,
		Progress: func(done, begun int) {
			l.y.Tell(fmt.Sprintf("%s%d of %d conversations are done", guide.StillAsking, done, begun))
		},
	}
}

func runConversations(r *rig.Run, stage int) {
	nodes := newLoneNodes(r)
	results, err := nodes.newJudge(stage, nodes.add).Ask(r.Ctx)
	if foreign, ok := errors.AsType[raftrules.ForeignProtocolError](err); ok {
		r.Rec.Event(history.Event{Kind: Absent, Text: foreign.Lacks})
		r.Expect(raftrules.Name, true, "no rule applies")
		return
	}

	red := slices.IndexFunc(results, func(one raftrules.Result) bool { return one.Verdict == raftrules.Broken })
	if red >= 0 {
		shown := results[red].Node.(*loneNode)
		shown.showAs(raftrules.Name, results[red].Events)
		code := shown.failure
		if results[red].RestsOnClock {
			code = cause.RuleOverdue
		}
		r.RecordObservation(history.Event{Node: raftrules.Name, Code: code}, false, "Your node %s.\n%s", results[red].Observed, results[red].Rule)
	}
	open := false
	for i, one := range results {
		line := fmt.Sprintf("%s %s %s", one.Verdict, one.Piece, one.Name)
		if one.Verdict == raftrules.Skipped || one.Verdict == raftrules.Unknown {
			line += " (" + one.Observed + ")"
		}
		if one.Brief != "" && i != red {
			line += ": " + one.Brief
		}
		r.Rec.Event(history.Event{Kind: raftrules.Name, Text: line, Code: string(one.Verdict)})
		if n, started := one.Node.(*loneNode); started && red < 0 {
			n.addToRun()
		}
		open = open || one.BlocksGreenVerdict()
	}
	if red < 0 && !open {
		r.Expect(raftrules.Name, true, "no rule was broken")
	}
}

// loneNodes are the nodes of all conversations. None of them knows of another.
type loneNodes struct {
	r *rig.Run
	y *yoursAdapter

	peerPort   peerPortProbe // not the adapter's, because a conversation cannot afford to wait for its decision
	startSlots chan struct{} // a place for each start that may be under way, since a start needs a processor

	mu         sync.Mutex
	all        []*loneNode
	firstStart time.Duration // how long the first start took; 0 until then
}

func (l *loneNodes) add() raftrules.Node {
	l.mu.Lock()
	defer l.mu.Unlock()
	n := &loneNode{loneNodes: l, dir: filepath.Join(l.r.Dir, fmt.Sprint("conversation-", len(l.all)+1))}
	l.all = append(l.all, n)
	return n
}

// loneNode is a raftrules.Node.
type loneNode struct {
	*loneNodes
	dir     string
	starts  []*real.Process
	failure string        // the cause, if it has exited at a start
	lines   []printedLine // guarded by mu
}

// maxPrintedLines is how many of the lines that a node prints are kept.
const maxPrintedLines = 2000

type printedLine struct {
	at         int64
	node, text string
}

// showAs makes the node and its conversation the evidence for the events of name. It removes the other nodes' files.
func (n *loneNode) showAs(name string, conversation []history.Event) {
	n.r.Rec.Take(history.History{Events: conversation})
	for _, other := range n.all {
		if other != n {
			os.RemoveAll(other.dir)
		}
	}
	n.addToRun()
	n.r.Must(os.Rename(n.dir, filepath.Join(n.r.Dir, name))) // where Runner.Blame looks for the event's node
}

// addToRun tells the run about the node, which has ended, so that it shows what the node has printed.
func (n *loneNode) addToRun() {
	for _, p := range n.starts {
		n.r.TrackProcess(p)
	}
	for _, line := range n.lines {
		n.r.Prints.Add(line.at, line.node, line.text)
	}
}

func (n *loneNode) Dir() string { return n.dir }

func (n *loneNode) Kill() {
	for _, p := range n.starts {
		p.Kill()
	}
}

func (n *loneNode) Starved(last time.Duration) bool {
	h := n.r.Rec.History()
	if rig.JudgeOverdue(&h, history.Event{At: n.r.Rec.Now(), Value: last.Seconds()}).Verdict != check.Violation {
		return true
	}
	if len(n.starts) == 0 {
		return false
	}
	turns := n.starts[len(n.starts)-1].Turns() // summed over all its threads since its start
	return turns.Waited > last*3/4 && turns.Ran < last/10
}

func (n *loneNode) Ended() string {
	if len(n.starts) == 0 {
		return ""
	}
	if p := n.starts[len(n.starts)-1]; p.Ended() {
		return describeExit(p.Exit())
	}
	return ""
}

// describeExit continues "Your node" or "it".
func describeExit(e real.Exit) string {
	if e.Signal != 0 {
		return fmt.Sprint("was ", e)
	}
	return e.String()
}

func (n *loneNode) Start(id int, peers map[int]string) (clients, nodes string, err error) {
	return n.startWith(id, peers, func(*real.Spec) {})
}

// startWith is Start for a process whose description is changed by adjust.
func (n *loneNode) startWith(id int, peers map[int]string, adjust func(*real.Spec)) (clients, nodes string, err error) {
	n.startSlots <- struct{}{}
	defer func() { <-n.startSlots }()

	s := &rig.Server{R: n.r, Name: rig.NodeName(id), Dir: n.dir}
	if len(peers) > 0 {
		s.PeerConfig = peerEnv(id, peers)
	}
	spec := n.y.ServerSpec(s, "", nil)
	spec.Prints = func(text string) {
		n.mu.Lock()
		defer n.mu.Unlock()
		if len(n.lines) < maxPrintedLines {
			n.lines = append(n.lines, printedLine{n.r.Rec.Now(), s.Name, text})
		}
	}
	spec.MayEnd = true // the conversation reports that
	spec.Env = append(spec.Env, n.r.Runner.Env...)
	adjust(&spec)
	// Not Run.launch: constantly checking whether twenty programs are starved would starve them.
	if s.Process, err = n.r.World.Start(spec); err != nil {
		n.r.Fail(err)
		return "", "", err
	}
	s.Began = time.Now()
	n.starts = append(n.starts, s.Process)

	err = n.awaitReady(s)
	if err != nil && s.Process.Ended() {
		n.failure = cause.NotStarted
		if len(n.starts) > 1 {
			n.failure = cause.NotRestarted
		}
	}
	return s.Addr, cmp.Or(s.PeerAddr, s.Addr), err
}

// awaitReady waits until s listens for clients and for other nodes.
func (l *loneNodes) awaitReady(s *rig.Server) error {
	l.mu.Lock()
	slack := max(l.y.StartSlack(), 2*min(l.firstStart, slowStart))
	l.mu.Unlock()
	if slack == 0 {
		defer l.y.showProgress(s)()
	}

	limit := l.y.startLimit(slack)
	if _, err := l.y.awaitListening(s, limit); err != nil {
		return fmt.Errorf("did not start: %w", err)
	}
	if s.PeerConfig != nil {
		if err := l.peerPort.locate(s, 0, limit); err != nil {
			return fmt.Errorf("did not start: %w", err)
		}
	}

	l.mu.Lock()
	defer l.mu.Unlock()
	l.firstStart = cmp.Or(l.firstStart, time.Since(s.Began))
	return nil
}
