package wasmsim

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"hash/fnv"
	"iter"
	"math/rand/v2"
	"strings"
	"time"

	"github.com/tetratelabs/wazero"
	"github.com/tetratelabs/wazero/experimental"

	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/nodeoutput"
)

// process is one start of the reader's program. It is a coroutine: either the simulation runs, or one
// process does.
type process struct {
	node   *node
	env    []string
	rng    *rand.Rand
	memory []byte
	files  map[uint32]*openFile
	lastFD uint32

	lastDiskCall  diskCall
	nextOperation trigger // what its next call to the disk begins, going by the messages; "" if they do not tell

	inbox       []byte                  // frames not yet read by the process
	requests    map[uint32]func([]byte) // for each request number, what to do with the answer
	lastID      uint32
	laterTerm   laterTermReply
	partialLine []byte // the output since the last newline

	resumeCoroutine func() (struct{}, bool)
	stopCoroutine   func()
	yield           func(struct{}) bool
	waitCount       int  // numbers its waits, so that the timer of an earlier one does not wake it
	listening       bool // whether a frame ends its wait
	clockReads      int  // how often it has read the clock since it last waited
}

// processKey is the key under which the context of a system call holds the caller.
type processKey struct{}

// unwindPanic is the value of the panic that takes a process off its stack. The WebAssembly runtime recovers.
type unwindPanic struct{}

// The kinds of frame between the simulator and guest/main.go.txt.
const (
	frameCommand = iota // a client's request
	frameResult
	frameCall // a message between nodes
	frameReply
	frameRefused // nobody listens there
	frameStacks  // where are your goroutines?
)

// newProcess returns a process that begins when it is first resumed.
func newProcess(n *node) *process {
	w := n.simulation
	p := &process{
		node:     n,
		rng:      w.rngFor(fmt.Sprint(n.name, " start ", n.startCount)),
		files:    map[uint32]*openFile{rootFD: {path: "."}},
		lastFD:   rootFD,
		requests: map[uint32]func([]byte){},
	}
	p.env = append(n.clusterEnv(), "PORT=7070", "DIR=/", "PWD=/", "GOGC=off", "GOMEMLIMIT="+gcThreshold, "GODEBUG=randseednop=0", fmt.Sprint("ZEYRHO_SEED=", p.rng.Uint32()))
	p.env = append(p.env, w.job.Env...)
	p.resumeCoroutine, p.stopCoroutine = iter.Pull(p.run)
	return p
}

// run runs the program until it ends or is stopped.
func (p *process) run(yield func(struct{}) bool) {
	p.yield = yield
	w := p.node.simulation
	memory, err := w.program.memoryPool.get()
	if err != nil {
		w.giveUp("no memory for %s: %v", p.node.name, err)
		return
	}
	defer w.program.memoryPool.put(memory)

	ctx := experimental.WithMemoryAllocator(context.WithValue(context.Background(), processKey{}, p), memory)
	module, _ := w.program.runtime.InstantiateModule(ctx, w.program.module, wazero.NewModuleConfig().WithName(""))
	if module != nil {
		module.Close(ctx)
	}
	p.print([]byte("\n"))
	if p.node.process == p { // nobody has killed it
		p.node.process = nil
		w.reportCrash(p.node)
	}
}

// resume lets the process run until it waits.
func (p *process) resume() {
	w := p.node.simulation
	if !w.mayResume(p.node) {
		return
	}
	p.resumeCoroutine()
	w.resumeMarker.clear()
}

// A program that only computes would never see its clock move. So if it reads the clock maxClockReads
// times without waiting, spinTime passes.
const (
	maxClockReads = 10_000
	spinTime      = 20 * time.Millisecond
)

// clock returns the time by the node's own clock.
func (p *process) clock() time.Duration {
	p.clockReads++
	if p.clockReads > maxClockReads {
		p.wait(spinTime, false)
	}
	const booted = time.Hour // Go's runtime takes 0 for an error
	return booted + time.Duration(float64(p.node.simulation.now)*p.node.clockSpeed)
}

const forever time.Duration = -1

// wait gives the simulation its turn, for a time by the node's own clock. If listening is set, a frame ends
// the wait early.
func (p *process) wait(timeout time.Duration, listening bool) {
	p.waitCount++
	p.clockReads = 0
	p.listening = listening
	if wait := p.waitCount; timeout != forever {
		p.node.simulation.scheduleAfter(time.Duration(float64(timeout)/p.node.clockSpeed)+1, func() { p.wake(wait) })
	}
	if !p.yield(struct{}{}) {
		panic(unwindPanic{})
	}
}

// wake ends a wait, unless it is over already or the node is paused.
func (p *process) wake(wait int) {
	n := p.node
	switch {
	case n.process != p || p.waitCount != wait:
	case n.pausedUntil > n.simulation.now:
		n.simulation.scheduleAfter(n.pausedUntil-n.simulation.now, func() { p.wake(wait) })
	default:
		p.resume()
	}
}

// deliverFrame gives the process a frame.
func (p *process) deliverFrame(kind byte, id uint32, name string, body []byte) {
	p.inbox = append(p.inbox, kind)
	for _, n := range []uint32{id, uint32(len(name)), uint32(len(body))} {
		p.inbox = binary.LittleEndian.AppendUint32(p.inbox, n)
	}
	p.inbox = append(append(p.inbox, name...), body...)
	if p.listening {
		p.wake(p.waitCount)
	}
}

// sendRequest gives the process a request. If it answers, answered is called while the process still runs.
func (p *process) sendRequest(kind byte, name string, body []byte, answered func([]byte)) {
	p.lastID++
	p.requests[p.lastID] = answered
	p.deliverFrame(kind, p.lastID, name, body)
}

// takeFrame takes a frame from the process.
func (p *process) takeFrame(kind byte, id uint32, addr, name string, body []byte) {
	w := p.node.simulation
	frame := fnv.New64a()
	fmt.Fprint(frame, w.now, p.node.id, addr)
	if kind != frameStacks { // those name lines, which move when a print is added
		frame.Write(body)
	}
	w.digest += frame.Sum64() // in one instant, a node may answer its clients in the order of a map

	if kind == frameCall {
		w.carryRequest(p, id, addr, name, body)
	} else if answered := p.requests[id]; answered != nil {
		delete(p.requests, id)
		answered(body)
	}
}

// Limits on what the processes of one run may print.
const (
	maxPrintedLines = 100_000
	maxPrintedBytes = 16 << 20
)

// print records each whole line of text.
func (p *process) print(text []byte) {
	w := p.node.simulation
	w.printedBytes += len(text)
	p.partialLine = append(p.partialLine, text...)
	for {
		line, rest, whole := bytes.Cut(p.partialLine, []byte("\n"))
		if !whole {
			return
		}
		p.partialLine = rest
		w.printedLines++
		if text := strings.TrimRight(nodeoutput.StripColours(string(line)), " \t\r"); text != "" {
			w.rec.Event(history.Event{Kind: history.Print, Node: p.node.name, Text: text})
		}
	}
}

// giveUp ends the run without a verdict, in the middle of a system call.
func (p *process) giveUp(format string, args ...any) {
	p.node.simulation.giveUp(p.node.name+" "+format, args...)
	p.wait(forever, false)
}
