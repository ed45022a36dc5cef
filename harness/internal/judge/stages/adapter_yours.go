package stages

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"zeyrho/harness/check"
	"zeyrho/harness/history"
	"zeyrho/harness/internal/judge/raft/mapping"
	"zeyrho/harness/internal/judge/raft/raftwatch"
	"zeyrho/harness/internal/judge/raft/wiretap"
	"zeyrho/harness/internal/rig"
	"zeyrho/harness/real"
)

// yoursAdapter is the adapter for a store that somebody else has written, in any language. The
// program learns from its environment where to listen (PORT) and where to keep its files
// (DIR). It speaks the protocol of docs/your-own-store.md.
type yoursAdapter struct {
	Yours
	dialect  wiretap.Dialect
	peerPort peerPortProbe

	ownsServer atomic.Bool // true once the server has been found among the command's processes

	mu        sync.Mutex
	startTime time.Duration // how long a start takes, as a moving average; 0 until the first start
}

// Yours describes how to run and judge a store that somebody else has written.
type Yours struct {
	Command []string     // starts the store
	Beside  string       // the program of stage 08, which the challenges measure too
	Client  []string     // starts a shell for it; the harness's verb client also keeps its processes
	Dir     string       // holds its files, which are kept if a run does not pass
	Tell    func(string) // called with a message during a long wait, and with "" afterwards

	FirstStart time.Duration // how long the first start may take; 0 means ten minutes

	AnyRaft bool        // the store was not written along the pages, so what is only their habit is not demanded
	Map     mapping.Map // how its messages differ from those of the pages

	FailFast bool // the question rules ends with the first rule that it finds broken
}

// yours returns the adapter of a run that judges a reader's store.
func yours(r *rig.Run) *yoursAdapter { return r.Adapter.(*yoursAdapter) }

// NewRunner returns a runner for the store. Close it when done.
func (y Yours) NewRunner() *rig.Runner {
	adapter := &yoursAdapter{Yours: y, dialect: wiretap.Dialect{Map: y.Map, RetriesAtOnce: y.AnyRaft}}
	return &rig.Runner{Adapter: adapter, Size: rig.Thorough, Dir: y.Dir, Cpu: new(atomic.Int64)}
}

func (y *yoursAdapter) UnexpectedExit(_ *rig.Run, p *real.Process) string {
	if !p.Ended() || p.Asked() || p.MayEnd || isClient(p) {
		return ""
	}
	return fmt.Sprintf("%v, although nobody had told it to%s", p.Exit(), lastWords(p))
}

func isClient(p *real.Process) bool { return strings.HasPrefix(p.Name, "client ") }

// EventKind blames the store for anything that does not happen in time.
func (y *yoursAdapter) EventKind(err error) string {
	switch {
	case errors.Is(err, errStoreGone): // the crash is what counts
		return history.Note
	case errors.Is(err, rig.ErrNotEmpty):
		return history.Crash
	case errors.As(err, new(rig.Overdue)):
		return history.Overdue
	}
	return history.Trouble
}

// CheckCleanExit ignores the exit status: some launchers, and Java, have their own ideas about it.
func (y *yoursAdapter) CheckCleanExit(s *rig.Server) {
	_, err := s.R.AwaitExit(s.Process)
	s.R.ExpectInTime("drain", err == nil, "your store was asked to stop, and every request has been answered, so it must exit%s", rig.ErrSuffix(err))
}

// oneThreadEnv keeps a client, which does one thing at a time, from waking further threads.
const oneThreadEnv = "GOMAXPROCS=1"

// clientBudget is how many bytes of answers one client accepts. They all go into the history, and
// no workload gets near this from a store that returns what was written.
const clientBudget = 8 << 20

// ClientSpec gives a client with several addresses all of them, since no node has to say who leads.
func (y *yoursAdapter) ClientSpec(w *rig.Worker, address string, _ ...string) real.Spec {
	if c, ok := w.R.OnlyCluster(); ok && strings.Contains(address, ",") {
		for _, p := range c.ClientProxies {
			if !strings.Contains(address, p.URL()) {
				address += "," + p.URL()
			}
		}
	}
	limit := w.Timeout() + y.StartSlack()
	args := append(slices.Clone(y.Client[1:]), "-connect", address, "-timeout", limit.String(), fmt.Sprintf("-plain=%v", w.R.Cell.Plain))
	if y.keeperCommand() != nil {
		args = append(args, "-budget", fmt.Sprint(clientBudget))
	}
	return real.Spec{Name: w.Name(), Path: y.Client[0], Args: args, Env: []string{oneThreadEnv}}
}

// CleanUp keeps the store's files and its output, unless the run passed.
func (y *yoursAdapter) CleanUp(r *rig.Run) (said string) {
	if check.All(r.Findings).Verdict == check.Pass {
		os.RemoveAll(r.Dir)
		return ""
	}
	starts := map[string]int{}
	for _, p := range r.Procs {
		if !isClient(p) {
			starts[p.Name]++
			name := fmt.Sprintf("%s-said-%d.txt", p.Name, starts[p.Name])
			os.WriteFile(filepath.Join(r.Dir, name), []byte(p.Stdout()+p.Stderr()), 0o644)
			said = lastWords(p)
		}
	}
	return said
}

func (y *yoursAdapter) Skips(r *rig.Run) bool {
	if !r.Cell.HasLargeGroup() || !y.dialect.IsForeign() {
		return false
	}
	skipUnreadableMessages(r) // also, the store might not support more than three nodes
	return true
}

func (y *yoursAdapter) AfterScript(*rig.Run) {}

func (y *yoursAdapter) AfterRun(r *rig.Run) { noteRealFullDisk(r) }

// tap returns what reads the messages of c's nodes, or nil if it is known that nothing can.
func tap(c *rig.Cluster) *wiretap.Network {
	tap, _ := c.Attached.(*wiretap.Network)
	return tap
}

func (y *yoursAdapter) RunTimeout() time.Duration {
	if y.StartSlack() == 0 {
		return cmp.Or(y.FirstStart, defaultFirstStart) + time.Minute
	}
	return time.Minute + 20*y.StartSlack()
}

// WriteStatuses also accepts the statuses that most frameworks send by default.
func (y *yoursAdapter) WriteStatuses() []int {
	return []int{http.StatusNoContent, http.StatusOK, http.StatusCreated}
}

// StartSlack is twice the usual time for a start, since the next start may take longer.
func (y *yoursAdapter) StartSlack() time.Duration {
	y.mu.Lock()
	defer y.mu.Unlock()
	return 2 * y.startTime
}

// SetUpPeers gives node i the addresses of its links. In front of each is a relay that reads the messages,
// unless an earlier run has shown that they cannot be read.
func (y *yoursAdapter) SetUpPeers(c *rig.Cluster, i int) []string {
	if i == 1 && !y.dialect.IsForeign() {
		c.Attached = wiretap.New(c.R.Ctx, raftwatch.NewGroupWatch(c.R.Rec, c.Group), &y.dialect)
	}
	return linkThrough(c, tap(c), i)
}

// linkThrough returns the variables that tell node i about its links. Unless tap is nil, they lead through its relays.
func linkThrough(c *rig.Cluster, tap *wiretap.Network, i int) []string {
	peers := map[int]string{}
	for _, link := range c.LinksFrom(i) {
		addr := c.Links[link].Addr()
		if tap != nil {
			var err error
			addr, err = tap.Link(link.From, link.To, addr)
			c.R.Must(err)
		}
		peers[link.To] = addr
	}
	return peerEnv(i, peers)
}

// noOpWrite returns a write that changes nothing, since its condition never holds.
func noOpWrite(value string) rig.Request {
	return rig.Request{Method: http.MethodPut, Path: "/kv/nobody", Body: value, Header: `If-Match: "1"`}
}

// TermAsLeader sends a node a futile write. The leader answers 412; the others answer 503 or redirect.
func (y *yoursAdapter) TermAsLeader(c *rig.Cluster, i int) int {
	a := c.R.Curl(noOpWrite("x"), c.Node(i).Addr)
	noteProbe(c.Node(i), a)
	if a.Err == nil && a.StatusCode == http.StatusPreconditionFailed {
		return 1
	}
	return 0
}

// Voters takes the topology's word for it, since there is no way to ask.
func (y *yoursAdapter) Voters(c *rig.Cluster, _ int) int { return len(c.Group.Members) }

func (y *yoursAdapter) AwaitConvergence(c *rig.Cluster) { c.AwaitLeader() }

func (y *yoursAdapter) ServesLocalReads() bool { return false }
