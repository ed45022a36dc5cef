package raftrules

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net/http"
	"runtime"
	"slices"
	"strings"
	"time"

	"zeyrho/harness/judge/program/hang"
	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/rig/history"
)

// memoryNode is a Node that runs in the test's own process. This file is its operating system, and
// memory_raft_test.go is its program.
type memoryNode struct {
	network *memoryNetwork
	change  func(*raft) // makes it differ from the right node, at each start
	disk    disk
	rng     *rand.Rand
	running *process
}

// disk is what outlives a process.
type disk struct {
	term, votedFor int
	log            []entry
}

func newMemoryNode(network *memoryNetwork, seed uint64, change func(*raft)) *memoryNode {
	return &memoryNode{network: network, change: change, disk: disk{log: []entry{{}}}, rng: rand.New(rand.NewPCG(seed, 0))}
}

func (m *memoryNode) Start(id int, peers map[int]string) (clients, nodes string, err error) {
	p := &process{network: m.network, lock: make(chan struct{}, 1)}
	p.ctx, p.exit = context.WithCancelCause(context.Background())
	m.running = p
	wait(p.ctx, 7*latency)

	var followers []*follower
	for _, peer := range slices.Sorted(maps.Keys(peers)) {
		followers = append(followers, &follower{id: peer, addr: peers[peer]})
	}
	n := newRaft(p, id, followers, &m.disk, m.rng)
	m.change(n)
	p.run(n.do.start)
	if p.ctx.Err() != nil {
		return "", "", fmt.Errorf("did not start: it %s", m.Ended())
	}
	addr, _, err := m.network.listen(p.ctx, n.do.handler)
	return addr, addr, err
}

func (m *memoryNode) Kill() {
	if m.running == nil {
		return
	}
	m.running.exit(nil)
	m.running.lock <- struct{}{} // waits for whoever may still write to the disk
	<-m.running.lock
}

func (m *memoryNode) Ended() string {
	if m.running == nil || m.running.ctx.Err() == nil {
		return ""
	}
	return context.Cause(m.running.ctx).Error()
}

func (m *memoryNode) LastWords() (summary string, lines []string) {
	if _, why, panicked := strings.Cut(m.Ended(), "panicked: "); panicked {
		return why, []string{why}
	}
	return "", nil
}

func (m *memoryNode) Starved(_, _ time.Time) bool { return m.running.starved }

func (m *memoryNode) Dir() string { return "" }

func (m *memoryNode) ExamineSilence(hang.Probe, []history.Event) {}
func (m *memoryNode) AwaitPort() error                           { return nil }
func (m *memoryNode) NotePowerFailures([]PowerFailure)           {}

// process is one start of a memoryNode.
type process struct {
	network *memoryNetwork
	ctx     context.Context // ends with the process
	exit    context.CancelCauseFunc
	lock    chan struct{} // a mutex; waiting for a sync.Mutex would stop the virtual clock
	starved bool          // whether its machine seems too busy to blame it
}

// run calls f with the lock held. A panic ends the process.
func (p *process) run(f func()) {
	defer func() {
		if why := recover(); why != nil {
			p.exit(fmt.Errorf("has panicked: %v", why))
		}
		<-p.lock
	}()
	p.acquire()
	f()
}

// acquire takes the lock. It ends the goroutine if the process has ended.
func (p *process) acquire() {
	p.lock <- struct{}{}
	if p.ctx.Err() != nil {
		runtime.Goexit()
	}
}

// every runs f at each interval.
func (p *process) every(interval time.Duration, f func()) {
	go func() {
		for wait(p.ctx, interval) {
			p.run(f)
		}
	}()
}

// after runs f once d has passed.
func (p *process) after(d time.Duration, f func()) {
	go func() {
		wait(p.ctx, d)
		p.run(f)
	}()
}

// hang blocks with the lock held.
func (p *process) hang() {
	<-p.ctx.Done()
	runtime.Goexit()
}

// rpc sends a request and reports whether a reply came within a second. It does not hold the lock while it waits.
func (p *process) rpc(addr string, kind raftwatch.Kind, args any) (r reply, ok bool) {
	body := bytes.NewReader(encodeJSON(args))
	<-p.lock
	defer p.acquire()
	ctx, cancel := context.WithTimeout(p.ctx, time.Second)
	defer cancel()
	request, _ := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+addr+raftwatch.Path+string(kind), body)
	response, err := p.network.RoundTrip(request)
	if err != nil {
		return reply{}, false
	}
	return r, json.NewDecoder(response.Body).Decode(&r) == nil
}

// ServeHTTP turns requests into calls.
func (n *raft) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	switch r.URL.Path {
	case raftwatch.Path + string(raftwatch.AppendEntries):
		w.Write(handle(n, body, n.do.onAppend))
	case raftwatch.Path + string(raftwatch.InstallSnapshot):
		w.Write(handle(n, body, n.do.onSnapshot))
	case raftwatch.Path + string(raftwatch.RequestVote):
		w.Write(handle(n, body, n.do.onVoteRequest))
	default:
		w.WriteHeader(n.execute(entry{Key: r.URL.Path, Value: string(body)}))
		n.run(func() { io.WriteString(w, n.lookUp(r.URL.Path)) })
	}
}

func handle[A any](n *raft, body []byte, f func(A) reply) (answer []byte) {
	var args A
	if err := json.Unmarshal(body, &args); err != nil {
		panic(err)
	}
	n.run(func() { answer = encodeJSON(f(args)) })
	if answer == nil {
		panic(http.ErrAbortHandler)
	}
	return answer
}

// execute writes or reads, and returns the HTTP status.
func (n *raft) execute(command entry) int {
	client := make(chan int, 1)
	n.run(func() { n.do.propose(command, client) })
	select {
	case status := <-client:
		return status
	case <-time.After(5 * time.Second):
		client <- 0 // a full channel shows that the client has left
		return http.StatusInternalServerError
	case <-n.ctx.Done():
		panic(http.ErrAbortHandler)
	}
}
