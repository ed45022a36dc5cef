package stages

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"os"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"zeyrho/harness/history"
	"zeyrho/harness/internal/cause"
	"zeyrho/harness/internal/judge/sight"
	"zeyrho/harness/internal/ports"
	"zeyrho/harness/internal/rig"
	"zeyrho/harness/real"
)

// This file starts a reader's program. Every start takes the same steps, whether it is for a server, a
// node of a cluster, or a node in a conversation: serverSpec describes the process, awaitListening waits for
// it, and a peerPortProbe finds out where it listens for other nodes.

// ServerSpec uses a new port for every start, so that the store need not know how to reuse a
// port that the system still remembers.
func (y *yoursAdapter) ServerSpec(s *rig.Server, _ string, _ []string) real.Spec {
	s.R.Must(os.MkdirAll(s.Dir, 0o755))
	s.Addr = freePort(s.R)
	env := []string{"PORT=" + portOf(s.Addr), "DIR=" + s.Dir, unbufferedPythonEnv}
	if s.PeerConfig != nil {
		s.PeerAddr = freePort(s.R)
		env = append(env, "PEER_PORT="+portOf(s.PeerAddr))
	}
	if c := s.Cluster; c != nil {
		if tap(c) != nil && s.Process != nil {
			tap(c).RecordRestart(s.ID, false)
		}
		c.RouteLinksTo(s.ID, s.PeerAddr) // do this at once, because a node may want a majority before it listens on PORT
	}
	port, err := strconv.Atoi(portOf(s.Addr))
	s.R.Must(err)
	spec := real.Spec{Name: s.Name, Path: y.Command[0], Args: y.Command[1:], Env: slices.Concat(env, s.PeerConfig, s.Env), Keeper: y.keeperCommand(), Port: port, Prints: func(line string) { notePrint(s, line) }}
	if s.R.Cell.Power {
		if best, _ := syncVisibility(s.R); best == sight.Power {
			spec.PowerDir = s.Dir
		}
	}
	return spec
}

// peerEnv returns the variables that tell a node its number and the addresses of the other nodes.
func peerEnv(id int, peers map[int]string) []string {
	var list []string
	for _, peer := range slices.Sorted(maps.Keys(peers)) {
		list = append(list, fmt.Sprintf("%d=%s", peer, peers[peer]))
	}
	return []string{fmt.Sprint("ID=", id), "PEERS=" + strings.Join(list, ",")}
}

// unbufferedPythonEnv makes Python print at once. Into a pipe it prints in blocks, and kill -9 loses the last.
const unbufferedPythonEnv = "PYTHONUNBUFFERED=1"

// keeperCommand returns the command for real.Spec.Keeper, or nil if Client is not the harness's own.
func (y *yoursAdapter) keeperCommand() []string {
	if len(y.Client) < 2 || y.Client[len(y.Client)-1] != "client" {
		return nil
	}
	return slices.Concat(y.Client, []string{"-keep", "--"})
}

// freePort returns a loopback address that belongs to this run.
func freePort(r *rig.Run) string {
	addr, err := ports.Reserve(r.Ctx)
	r.Must(err)
	return addr
}

func portOf(addr string) string { return addr[strings.LastIndexByte(addr, ':')+1:] }

// defaultFirstStart is how long the first start may take by default: the program may have to be compiled.
const defaultFirstStart = 10 * time.Minute

// slowStart is the time beyond which a first start is taken to have included compiling.
const slowStart = 3 * time.Second

func (y *yoursAdapter) AwaitReady(s *rig.Server) {
	took, open := y.awaitStart(s)
	switch compiled := y.StartSlack() == 0 && took > slowStart; {
	case compiled && s.PeerConfig != nil: // the other nodes would take a second start for a failure
		took = slowStart
	case compiled: // time a second start instead
		s.Kill()
		s.Launch("")
		took, open = y.awaitStart(s)
	}
	if open {
		y.mu.Lock()
		y.startTime = (cmp.Or(y.startTime, took) + took) / 2
		y.mu.Unlock()
		s.R.Rec.Sample(s.Name, rig.StartSample, took.Seconds())
	}
	if s.PeerConfig != nil {
		y.peerPort.locate(s, time.Second+y.StartSlack(), rig.OpTimeout) // if it fails, the run shows what follows
	}
	go func(p *real.Process) { // do not keep waiting for a store that has exited
		if _, err := p.Wait(s.R.Ctx); err == nil && y.UnexpectedExit(s.R, p) != "" {
			s.R.GiveUp(errStoreGone)
		}
	}(s.Process)
}

// peerPortProbe remembers whether a store's nodes listen for each other on PEER_PORT or on PORT.
type peerPortProbe struct {
	once sync.Once
	used bool // true for PEER_PORT
}

// locate sets s.peerAddr to the address at which s listens for other nodes. The very first node decides for
// all, and has firstLimit to open its PEER_PORT. If it did, any other node has limit to do so. If that node
// fails to, it is given its PORT, and the error says why.
func (p *peerPortProbe) locate(s *rig.Server, firstLimit, limit time.Duration) (err error) {
	opens := func(limit time.Duration) (open bool) {
		s.R.Within(limit, "", func() bool {
			open = rig.Accepts(s.PeerAddr)
			return open || s.Process.Ended()
		})
		return open
	}
	p.once.Do(func() { p.used = opens(firstLimit) })
	switch {
	case !p.used:
	case opens(limit):
		return nil
	case s.Process.Ended():
		err = fmt.Errorf("it %s", describeExit(s.Process.Exit()))
	default:
		err = fmt.Errorf("nobody is listening at %s, which is its PEER_PORT, after %v", s.PeerAddr, limit.Round(time.Second))
	}
	s.PeerAddr = s.Addr
	return err
}

// startLimit returns how long a start may take. slack is 0 until the store has started once.
func (y *yoursAdapter) startLimit(slack time.Duration) time.Duration {
	if slack == 0 {
		return cmp.Or(y.FirstStart, defaultFirstStart)
	}
	return 2*rig.OpTimeout + 5*slack
}

// showProgress tells the reader what the judge is waiting for, if s is slow to start, until stop is called.
func (y *yoursAdapter) showProgress(s *rig.Server) (stop func()) {
	what := "starting your store…"
	if y.StartSlack() > 0 {
		what = "restarting your store…"
	}
	progress := time.AfterFunc(time.Second, func() { y.Tell(what) })
	warning := time.AfterFunc(10*time.Second, func() {
		y.Tell(Unheard + portOf(s.Addr) + " yet. Does your program listen on the PORT in its environment?")
	})
	return func() {
		progress.Stop()
		warning.Stop()
		y.Tell("")
	}
}

// awaitListening waits until s accepts connections on its PORT. The error says why it has not started.
// If s is a node that needs a majority first, open is false and there is no error.
func (y *yoursAdapter) awaitListening(s *rig.Server, limit time.Duration) (open bool, err error) {
	err = s.R.Within(limit, "", func() bool {
		open = sendProbe(s.Addr)
		return open || s.Process.Ended() || y.needsMajority(s)
	})
	switch {
	case s.Process.Ended():
		return false, fmt.Errorf("it %s", describeExit(s.Process.Exit()))
	case err != nil:
		return false, fmt.Errorf("nobody is listening at %s, which is its PORT, after %v", s.Addr, limit.Round(time.Second))
	}
	return open, nil
}

// awaitStart is awaitListening for a store without which the run cannot go on. It returns how long
// the start took. A store that exits first, or never listens, has broken a promise. Most often it
// cannot read its own files.
func (y *yoursAdapter) awaitStart(s *rig.Server) (took time.Duration, open bool) {
	defer y.showProgress(s)()
	open, err := y.awaitListening(s, y.startLimit(y.StartSlack()))
	s.R.ExitIfAborted()
	if err != nil {
		reportFailedStart(s, err.Error())
	}
	s.CameUp = true
	if open {
		y.requireOwnProcess(s)
	}
	if s.PeerConfig == nil { // a node of a cluster cannot serve before the others have started
		y.awaitServing(s)
	}
	return time.Since(s.Began), open
}

// requireOwnProcess ends the run if the server is not among the command's processes. It would survive every
// kill -9, and so pass questions that it was never asked.
func (y *yoursAdapter) requireOwnProcess(s *rig.Server) {
	if y.ownsServer.Load() {
		return
	}
	if !s.Process.LacksPort() {
		y.ownsServer.Store(true)
	} else if rig.Accepts(s.Addr) { // otherwise the server has just ended
		s.R.Must(errServerNotOurs)
	}
}

var errServerNotOurs = errors.New("the server that listens on PORT is not one of your command's processes, so the harness can neither kill nor pause it. " +
	"Did a build daemon or a container engine start it? Name the server itself as the command, and end the servers that are left")

// needsMajority reports whether s seems to wait for the other nodes before it listens on PORT: it
// has had time to start, it listens on PEER_PORT, and it can reach nobody.
func (y *yoursAdapter) needsMajority(s *rig.Server) bool {
	if s.PeerConfig == nil || time.Since(s.Began) < time.Second+y.StartSlack() {
		return false
	}
	return (s.Cluster == nil || s.Cluster.IsIsolated(s.ID)) && rig.Accepts(s.PeerAddr)
}

// awaitServing waits while a server answers 503. That is part of its start: a Raft node on its own
// listens at once, but it serves only after it has elected itself.
func (y *yoursAdapter) awaitServing(s *rig.Server) {
	s.R.Within(rig.OpTimeout, "", func() bool {
		a := s.R.Send(time.Second, rig.Request{Method: http.MethodGet, Path: "/kv?limit=1"}, s.Addr)
		return a.Err != nil || a.StatusCode != http.StatusServiceUnavailable
	})
	s.R.ExitIfAborted()
}

// reportFailedStart ends the run because the store has not come up.
func reportFailedStart(s *rig.Server, why string) {
	s.Process.MayEnd = true // the exit is reported here, not a second time
	e := history.Event{Kind: history.Crash, Node: s.Name, Code: cause.NotStarted, Text: "did not start"}
	if s.CameUp {
		e.Code, e.Text = cause.NotRestarted, "did not start again"
	}
	e.Text += ": " + why + lastWords(s.Process)
	if !s.Process.Ended() { // it may yet start
		e.Late, e.Value = true, time.Since(s.Began).Seconds()
	}
	s.R.Rec.Event(e)
	s.R.GiveUp(errStoreGone)
	runtime.Goexit()
}

var errStoreGone = errors.New("the store is gone")

// Unheard begins the message that Yours.Tell gets when a store is not listening.
const Unheard = "Nobody is listening at 127.0.0.1:"

// sendProbe reports whether anything accepts connections at addr. It also sends a request and
// reads the answer in the background, because some servers take it badly if a client says
// nothing or hangs up.
func sendProbe(addr string) bool {
	c, err := net.DialTimeout("tcp", addr, rig.ConnectTimeout)
	if err != nil {
		return false
	}
	go func() {
		defer c.Close()
		c.SetDeadline(time.Now().Add(rig.OpTimeout))
		fmt.Fprintf(c, "GET /kv?limit=1 HTTP/1.1\r\nHost: %s\r\nConnection: close\r\n\r\n", addr)
		if a, err := http.ReadResponse(rig.LimitedReader(c), nil); err == nil {
			io.Copy(io.Discard, a.Body)
		}
	}()
	return true
}
