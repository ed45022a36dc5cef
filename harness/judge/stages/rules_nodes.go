package stages

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"time"

	"zeyrho/harness/judge/program"
	"zeyrho/harness/judge/raft/raftrules"
	"zeyrho/harness/judge/requests"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/nodeoutput"
	"zeyrho/harness/rig/power"
	"zeyrho/harness/rig/real"
	"zeyrho/harness/util/procfs"
)

// loneNodes are the nodes of all conversations. None of them knows of another.
type loneNodes struct {
	r          *rig.Control
	adapter    *adapter
	program    *program.Program
	startSlots chan struct{} // a place for each start that may be under way, since a start needs a processor

	mu  sync.Mutex
	all []*loneNode
}

// newRulesJudge returns a judge for the rules of a stage, which talks to lone nodes.
func newRulesJudge(r *rig.Run, stage int) raftrules.Judge {
	a, starts := adapterOf(r), 2*runtime.NumCPU()
	if a.isDisabled(cause.ConcurrentStarts) {
		starts = 1
	}
	l := &loneNodes{r: a.run, adapter: a, program: a.program.Hurried(), startSlots: make(chan struct{}, starts)}
	killsBefore := procfs.OutOfMemoryKills()
	return raftrules.Judge{
		Stage: stage, Seed: r.Seed, NewNode: l.add, Now: r.Rec.Now,
		Forms: requests.All(requests.Features{Sessions: !a.AnyRaft, Txns: a.test.mayHaveTxns}),
		Map:   a.dialect.Map, AnyRaft: a.AnyRaft, FailFast: a.FailFast,
		Progress: func(done, begun int) {
			l.program.Tell(program.Notice{Text: fmt.Sprintf("%d of %d rule tests done", done, begun), Kind: program.Progress})
		},
		RanOutOfMemory: func() bool { return procfs.OutOfMemoryKills() > killsBefore },
		SetAside:       func(why string) { r.Rec.Event(history.Event{Kind: cause.SetAside, Text: why}) },
	}
}

func (l *loneNodes) add() raftrules.Node {
	l.mu.Lock()
	defer l.mu.Unlock()
	n := &loneNode{loneNodes: l, dir: filepath.Join(l.r.Dir, fmt.Sprint("conversation-", len(l.all)+1))}
	l.all = append(l.all, n)
	return n
}

// loneNode is a raftrules.RecordedNode.
type loneNode struct {
	*loneNodes
	dir     string
	starts  []*real.Process
	failure string        // the cause, if it has exited at a start
	lines   []printedLine // guarded by mu

	hasExited bool // it has ended by itself at least once; set by Kill

	latest        *program.Node            // as it was last started
	powerFailures []raftrules.PowerFailure // those that have left its files
	recordingFile string                   // takes the calls to its disk from the next start on; "" means that they are not recorded
	recording     *power.Recording
	recorded      *real.Process // the latest start that has come up with a recording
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
	if n.hasExited {
		n.r.Rec.Event(history.Event{Kind: history.Note, Node: "judge", Code: cause.NodeEnded, Text: "the node exited unexpectedly"})
	}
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
		n.r.Track(p)
	}
	for _, line := range n.lines {
		n.r.RecordPrint(line.at, line.node, line.text)
	}
}

func (n *loneNode) Dir() string { return n.dir }

func (n *loneNode) Kill() {
	for _, p := range n.starts {
		if p.Ended() && !p.Asked() { // a kill counts as asking, even if it comes too late
			n.hasExited = true
		}
		p.Kill()
	}
	os.Remove(n.recordingFile) // if there is one, it has been read
}

func (n *loneNode) Starved(since, until time.Time) bool { return n.r.WasHeldUp(since, until) }

func (n *loneNode) Ended() string {
	if len(n.starts) == 0 {
		return ""
	}
	if p := n.starts[len(n.starts)-1]; p.Ended() {
		return program.DescribeExit(p.Exit())
	}
	return ""
}

func (n *loneNode) LastWords() (summary string, lines []string) {
	var log nodeoutput.Log
	n.mu.Lock()
	for _, line := range n.lines {
		log.Add(line.at, line.node, line.text)
	}
	n.mu.Unlock()
	var h history.History
	log.AddTo(&h)
	if tb, found := nodeoutput.FirstTraceback(h); found {
		return tb.Error, tb.Lines
	}

	if n.Ended() == "" {
		return "", nil
	}
	said := latestOutput(n.starts[len(n.starts)-1])
	if said == "" {
		return "", nil
	}
	lines = strings.Split(said, "\n")
	if i := nodeoutput.FatalErrorIndex(lines); i >= 0 {
		return lines[i], lines
	}
	return lines[len(lines)-1], lines
}

func (n *loneNode) Start(id int, peers map[int]string) (clients, nodes string, err error) {
	n.startSlots <- struct{}{}
	defer func() { <-n.startSlots }()

	node := &program.Node{Name: rig.NodeName(id), Dir: n.dir, ID: id, Peers: peers}
	spec, err := n.program.Spec(n.r.Ctx, node)
	n.r.Must(err)
	spec.Prints = func(text string) { n.keepLine(node.Name, text) }
	spec.MayEnd = true // the conversation reports that
	if n.recordingFile != "" {
		spec.PowerDir, spec.Recording = n.dir, n.recordingFile
	}
	process, err := n.r.LaunchUntracked(spec) // constantly checking whether twenty programs are starved would starve them
	if err != nil {
		n.r.Fail(err)
		return "", "", err
	}
	n.starts, n.latest = append(n.starts, process), node

	if _, err = n.program.Await(n.r.Ctx, node, process); err != nil {
		n.reportHang(examineStart(n.toExamine(), err), nil)
		err = fmt.Errorf("did not start: %w", err)
	} else if n.recordingFile != "" {
		n.recording, n.recorded = power.NewRecording(n.recordingFile), process
	}
	if err != nil && process.Ended() {
		n.failure = cause.NotStarted
		if len(n.starts) > 1 {
			n.failure = cause.NotRestarted
		}
	}
	return node.Addr, cmp.Or(node.PeerAddr, node.Addr), err
}

func (n *loneNode) keepLine(node, text string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if len(n.lines) < maxPrintedLines {
		n.lines = append(n.lines, printedLine{n.r.Rec.Now(), node, text})
	}
}
