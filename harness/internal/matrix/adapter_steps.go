package matrix

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strings"
	"time"

	"zeyrho/harness/history"
	"zeyrho/harness/internal/matrix/culprit"
	"zeyrho/harness/internal/rig"
	"zeyrho/harness/real"
)

// stepAdapter is the adapter for the course's own programs.
type stepAdapter struct{}

func (stepAdapter) ServerSpec(s *rig.Server, listen string, more []string) real.Spec {
	return real.Spec{Name: s.Name, Path: s.R.Program(), Args: slices.Concat(args(s, listen, s.Dir), s.PeerConfig, more)}
}

func (stepAdapter) AwaitReady(s *rig.Server) {
	addr, err := s.Process.Listening(s.R.Ctx)
	s.R.Must(err)
	s.Addr = addr
	if s.PeerConfig != nil {
		m, err := s.Process.WaitErrLine(s.R.Ctx, peerAddrLine)
		s.R.Must(err)
		s.PeerAddr = m[1]
	}
}

// peerAddrLine matches the log line in which a node gives its address for other nodes.
var peerAddrLine = regexp.MustCompile(`msg=opened .*peers=(\S+)`)

// args returns a server's arguments, except those for its place in a cluster.
func args(s *rig.Server, listen, dir string) []string {
	args := []string{"-serve", "-listen", listen}
	if dir != "" {
		args = append(args, "-dir", dir)
	}
	return append(args, s.Flags...)
}

func (stepAdapter) CheckCleanExit(s *rig.Server) {
	exit, err := s.R.AwaitExit(s.Process)
	s.R.Expect("drain", err == nil && exit.Code == 0 && exit.Signal == 0, "the server %v%s", exit, rig.ErrSuffix(err))
}

func (stepAdapter) ClientSpec(w *rig.Worker, address string, more ...string) real.Spec {
	args := append([]string{"-connect", address, "-timeout", cmp.Or(w.R.Cell.Patience, rig.ClientTimeout).String()}, more...)
	return real.Spec{Name: w.Name(), Path: w.R.Program(), Args: args}
}

// UnexpectedExit recognises the last words of a Go program that panicked or hit a fatal error. A server
// outlives the panic of a handler, but that counts too. And a node of a cluster must not give up by
// itself.
func (stepAdapter) UnexpectedExit(r *rig.Run, p *real.Process) string {
	if text := firstPanic(p.Stderr()); text != "" {
		return "crashed" + text
	}
	if p.Ended() && p.Exit().Code == 1 && r.IsNode(p) {
		lines := strings.Split(strings.TrimSpace(p.Stderr()), "\n")
		return "exited by itself: " + lines[len(lines)-1]
	}
	return ""
}

// panicLine matches the first line of a panic, as the runtime prints it or as a server logs it.
var panicLine = regexp.MustCompile(`(?m)^(panic: |fatal error: ).*|http: (panic) serving \S+(: .*?)(\\n|$)`)

// firstPanic describes the first panic in what a program has printed, as in " in node.(*Log).From,
// log.go:95: panic: index out of range". It returns "" if there is none.
func firstPanic(stderr string) string {
	m := panicLine.FindStringSubmatchIndex(stderr)
	if m == nil {
		return ""
	}
	line := stderr[m[0]:m[1]]
	if logged := m[4] >= 0; logged {
		line = "panic" + stderr[m[6]:m[7]]
	}
	return culprit.In(stderr[m[0]:]) + ": " + line
}

// driverPanic is the error of a driver that a step's panic has taken down.
type driverPanic string

func (p driverPanic) Error() string { return "the store crashed" + string(p) }

func (stepAdapter) EventKind(err error) string {
	if _, ok := errors.AsType[driverPanic](err); ok {
		return history.Crash
	}
	return history.Trouble
}

func (stepAdapter) CleanUp(r *rig.Run) string {
	os.RemoveAll(r.Dir)
	return ""
}

func (stepAdapter) Skips(*rig.Run) bool { return false }

func (stepAdapter) AfterScript(r *rig.Run) {
	if c, ok := r.InspectableCluster(); ok && c.SeenIdle {
		playSecondAct(c)
	}
}

func (stepAdapter) AfterRun(*rig.Run) {}

func (stepAdapter) RunTimeout() time.Duration { return time.Minute }

func (stepAdapter) StartSlack() time.Duration { return 0 }

func (stepAdapter) WriteStatuses() []int { return []int{http.StatusNoContent} }

// SetUpPeers returns the flags that tell node i how to reach its peers, and how clients reach it.
func (stepAdapter) SetUpPeers(c *rig.Cluster, i int) []string {
	var place, peers []string
	ways := c.LinksFrom(i)
	if i != rig.ControlPlaneID {
		place = []string{"-advertise", c.ClientProxies[i-1].URL()}
	}
	if c.HasControlPlane() {
		place = append(place, "-failover", "controlplane", "-plane", fmt.Sprint(rig.ControlPlaneID))
		if i != rig.ControlPlaneID {
			ways = append(ways, rig.NodeLink{i, rig.ControlPlaneID})
		}
	}
	for _, w := range ways {
		peers = append(peers, fmt.Sprintf("%d=%s", w.To, c.Links[w].Addr()))
	}
	return append(place, "-peers", strings.Join(peers, ","))
}

// Voters returns the number of voters according to node i's log, or 0 if the node does not answer.
func (stepAdapter) Voters(c *rig.Cluster, i int) (n int) {
	var all []struct{ Voter, Counts bool }
	if c.GetJSON(i, "/members", &all) != nil {
		return 0
	}
	for _, m := range all {
		if m.Counts {
			n++
		}
	}
	return n
}

func (stepAdapter) TermAsLeader(c *rig.Cluster, i int) (number int) {
	if s, err := status(c, i); err == nil && s.Role == "leader" {
		fmt.Sscan(s.Epoch, &number)
	}
	return number
}

func (stepAdapter) ServesLocalReads() bool { return true }

// AwaitConvergence waits, for a limited time, until all running nodes have the same data. It records how far
// they get, and Converge judges that.
func (stepAdapter) AwaitConvergence(c *rig.Cluster) {
	noted := map[int]history.Event{}
	for end := time.Now().Add(2 * rig.OpTimeout); time.Now().Before(end) && c.R.Ctx.Err() == nil && !converged(c, noted); {
		c.R.Sleep(20 * time.Millisecond)
	}
	for _, e := range noted {
		e.Role = history.Unseen
		c.R.Rec.Event(e)
	}
	c.R.ExitIfAborted()
}

// converged asks each running node once and records any change since noted. It reports whether they
// have all caught up and agree.
func converged(c *rig.Cluster, noted map[int]history.Event) bool {
	all := map[nodeStatus]bool{}
	for i, n := range c.Nodes {
		if n.Process.Ended() {
			continue
		}
		s, err := status(c, i+1)
		if err != nil {
			all[nodeStatus{}] = true
			continue
		}
		e := s.event(n.Name)
		if old := noted[i]; old.Positions == nil || *e.Positions != *old.Positions || e.Epoch != old.Epoch || e.Role != old.Role {
			c.R.Rec.Event(e)
			noted[i] = e
		}
		all[nodeStatus{Last: s.Last, Epoch: s.Epoch}] = true
		if s.Last != s.Synced || s.Last != s.Committed || s.Last != s.Applied || s.Role == "starting" {
			all[nodeStatus{}] = true
		}
	}
	return len(all) == 1 && !all[nodeStatus{}]
}

// nodeStatus is a node's own report of its status.
type nodeStatus struct {
	Role, Epoch                      string
	Last, Synced, Committed, Applied uint64
}

func status(c *rig.Cluster, i int) (s nodeStatus, err error) { return s, c.GetJSON(i, "/status", &s) }

func (s nodeStatus) event(node string) history.Event {
	return history.Event{
		Kind: history.Position, Node: node, Role: s.Role, Epoch: s.Epoch,
		Positions: &history.Positions{Written: s.Last, Synced: s.Synced, Committed: s.Committed, Applied: s.Applied},
	}
}
