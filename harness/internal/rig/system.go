package rig

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"time"

	"zeyrho/harness/history"
	"zeyrho/harness/internal/feature"
	"zeyrho/harness/real"
)

// system describes how a step is run: what has to be started, and how clients reach it. A client is
// always a shell.
type system interface {
	// open starts everything but the clients, on an empty disk.
	open()
	// spec describes how to start a worker's client process.
	spec(w *Worker) real.Spec
	// Kill sends SIGKILL to whatever holds the data.
	Kill()
	// Restart brings it back, with whatever is left on its disk.
	Restart()
}

// adapter knows a store's programs: how to start them, and what they report about themselves. There
// are two adapters: one for our steps and one for the reader's own store.
type adapter interface {
	// ServerSpec describes how to start a server. The arguments in more are for this start only.
	ServerSpec(s *Server, listen string, more []string) real.Spec
	// AwaitReady waits until a server listens and notes its address.
	AwaitReady(s *Server)
	// UnexpectedExit describes how p ended if it should not have, and otherwise returns "".
	UnexpectedExit(r *Run, p *real.Process) string
	// EventKind returns the kind of event under which to record err.
	EventKind(err error) string
	// CheckCleanExit judges how a server exited after it was asked to stop.
	CheckCleanExit(s *Server)
	// ClientSpec describes how to start a worker's client process.
	ClientSpec(w *Worker, address string, more ...string) real.Spec
	// CleanUp cleans up after a run has been judged. It returns the store's last words, if they are
	// worth hearing.
	CleanUp(r *Run) string
	// Skips reports whether the cell cannot be asked of this store. If so, it has recorded why.
	Skips(r *Run) bool
	// AfterScript continues a run whose cell has come to its end.
	AfterScript(r *Run)
	// AfterRun records what else explains a run, however it has ended.
	AfterRun(r *Run)
	// RunTimeout is how long a run may take.
	RunTimeout() time.Duration
	// WriteStatuses returns the HTTP statuses that mean a write was done.
	WriteStatuses() []int
	// StartSlack is the extra time that clients allow a store that is slow to start.
	StartSlack() time.Duration

	// SetUpPeers returns the flags or variables that tell node i its number and its peers.
	SetUpPeers(c *Cluster, i int) []string
	// TermAsLeader returns the number of the epoch that node i leads, or 0 if it does not lead.
	TermAsLeader(c *Cluster, i int) int
	// Voters returns the number of voters according to node i, or 0 if it does not say.
	Voters(c *Cluster, i int) int
	// AwaitConvergence waits, for a limited time, until all running nodes have the same data.
	AwaitConvergence(c *Cluster)
	// ServesLocalReads reports whether each node can be asked for its own data.
	ServesLocalReads() bool
}

// ServerName is the name of a server that is not a node of a cluster.
const ServerName = "server"

// NewSystem returns the system of a column.
func (r *Run) NewSystem() system {
	switch column := r.Cell.Column; {
	case r.Cell.StartsNothing:
	case r.Cell.Topology() != nil:
		r.AddClusters()
		if c, ok := r.OnlyCluster(); ok {
			return c
		}
		return shardedStore{r.Clusters[0]}
	case feature.Server.In(column):
		s := r.NewServer(ServerName, r.Cell.Flags...)
		if !feature.Journal.In(column) {
			s.Dir = ""
		}
		return s
	case feature.SharedFile.In(column):
		flags := r.Cell.Flags
		if flags == nil {
			flags = []string{"-size", fmt.Sprint(r.Scaled(32 << 20))}
		}
		return &noServer{r, append([]string{"-file", r.File()}, flags...)}
	}
	return &noServer{r: r}
}

// KillAndRestart kills whatever holds the data and brings it back.
func (r *Run) KillAndRestart() {
	r.Sys.Kill()
	r.Sys.Restart()
}

// noServer is step 01, where every client is a store of its own, or step 02, where every
// client is a process on the same file.
type noServer struct {
	r    *Run
	args []string
}

func (s *noServer) open()    {}
func (s *noServer) Kill()    { s.r.KillClients() }
func (s *noServer) Restart() {}

func (s *noServer) spec(w *Worker) real.Spec {
	return real.Spec{Name: w.Name(), Path: s.r.Program(), Args: s.args}
}

// File is where step 02 keeps everything.
func (r *Run) File() string { return filepath.Join(r.Dir, "store.kv") }

// Server is the server of steps 03 and 04. Each client reaches it through a proxy of its own.
// From step 04 on, it has a directory that outlives it. From step 05 on, it is one node of a
// Cluster.
type Server struct {
	R               *Run
	Name            string
	Cluster         *Cluster // nil unless it is a node of one of the run's clusters
	ID              int      // its number in that cluster
	Flags           []string
	PeerConfig      []string // the flags, or a reader's variables, that tell it its number and its peers
	Env             []string // further variables for a reader's node
	Dir             string   // empty if it keeps nothing
	FileLimitBlocks int      // size limit for its files, in blocks of 512 bytes; 0 means none
	Process         *real.Process
	Began           time.Time // when the process was started
	CameUp          bool      // a reader's store has started at least once in this directory
	Addr            string
	PeerAddr        string // its address for other nodes
	LastProbe       string // its last answer when it was asked whether it leads
	proxies         map[int]*real.Proxy
}

func (r *Run) NewServer(name string, flags ...string) *Server {
	return &Server{R: r, Name: name, Flags: flags, Dir: filepath.Join(r.Dir, name), proxies: map[int]*real.Proxy{}}
}

func (s *Server) open()    { s.LaunchAndWait("127.0.0.1:0") }
func (s *Server) Restart() { s.LaunchAndWait(s.Addr) }

func (s *Server) Kill() {
	if !s.Process.Ended() {
		defer s.recordLifecycle(history.Exit, "is killed")
	}
	s.Process.Kill()
	s.noteLosses()
}

// LaunchAndWait starts the server and waits until it listens.
func (s *Server) LaunchAndWait(listen string) {
	s.Launch(listen)
	s.AwaitReady()
}

// Launch starts the server.
func (s *Server) Launch(listen string, more ...string) {
	spec := s.R.Adapter.ServerSpec(s, listen, more)
	if s.FileLimitBlocks > 0 {
		spec.Args = append([]string{"-c", fmt.Sprintf(`ulimit -f %d; exec "$0" "$@"`, s.FileLimitBlocks*512/shellBlock()), spec.Path}, spec.Args...)
		spec.Path, spec.MayEnd = "/bin/sh", true
	}
	s.recordLifecycle(history.Start, "is started")
	s.Process, s.Began = s.R.Launch(spec), time.Now()
}

// shellBlock returns the unit of ulimit -f in /bin/sh, in bytes. POSIX says 512, but on macOS it is 1,024.
var shellBlock = sync.OnceValue(func() int { return MeasureBlock("/bin/sh") })

// MeasureBlock returns how much a shell can write under a limit of one block, or 512 if it cannot tell.
func MeasureBlock(shell string) int {
	f, err := os.CreateTemp("", "zeyrho-block-")
	if err != nil {
		return 512
	}
	defer os.Remove(f.Name())
	defer f.Close()
	cmd := exec.Command(shell, "-c", `trap '' XFSZ; ulimit -f 1; printf %2048s x`)
	cmd.Stdout = f
	cmd.Run() // it fails at the limit
	if info, err := f.Stat(); err == nil && info.Size() == 1024 {
		return 1024
	}
	return 512
}

// AwaitReady waits until the server listens, then points its clients' proxies at it.
func (s *Server) AwaitReady() {
	s.R.Adapter.AwaitReady(s)
	s.R.Mu.Lock()
	var err error
	for _, p := range s.proxies {
		err = errors.Join(err, p.SetBackend(s.Addr))
	}
	s.R.Mu.Unlock()
	s.R.Must(err)
}

func (s *Server) spec(w *Worker) real.Spec { return s.R.Adapter.ClientSpec(w, s.Proxy(w.N).URL()) }

// Proxy returns the link of worker n.
func (s *Server) Proxy(n int) *real.Proxy {
	s.R.Mu.Lock()
	p, err := s.proxies[n], error(nil)
	if p == nil {
		p, err = s.R.World.Proxy(s.Addr)
		s.proxies[n] = p
	}
	s.R.Mu.Unlock()
	s.R.Must(err)
	return p
}

// proxy opens a link that leads nowhere yet.
func (r *Run) proxy() *real.Proxy {
	p, err := r.World.Proxy("")
	r.Must(err)
	return p
}

// OpTimeout is how long a worker waits for one answer. A server's client program gives up sooner, so
// that it gets to say what it knows.
const (
	OpTimeout     = 5 * time.Second
	ClientTimeout = 2 * time.Second
)

// TheServer returns the system of steps 03 and 04, or the leader of a cluster.
func (r *Run) TheServer() *Server {
	if c, ok := r.OnlyCluster(); ok {
		return c.Node(c.Leader)
	}
	return r.Sys.(*Server)
}
