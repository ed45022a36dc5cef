package scenario

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"zeyrho/harness/check"
	"zeyrho/harness/history"
	"zeyrho/harness/real"
)

// yours is the maker of a store that somebody else has written, in any language. Its program
// is told by its environment where to listen (PORT) and where to keep things (DIR), and speaks
// the protocol of docs/your-own-store.md.
type yours struct {
	Yours
	first sync.Once
	apart bool // nodes hear each other at a port of their own

	mu    sync.Mutex
	start time.Duration // that it takes to start, by all starts so far, the last ones above all; 0: there was none
}

// Yours says how a store is judged that somebody else has written.
type Yours struct {
	Command []string     // starts it
	Client  []string     // starts a shell for it
	Dir     string       // for its files; those of a run that breaks a promise stay there
	Tell    func(string) // is told what takes long, and "" when it is over
}

// NewLab returns a lab for the store. Close it when done.
func (y Yours) NewLab() *Lab {
	return &Lab{maker: &yours{Yours: y}, size: Thorough, dir: y.Dir, cpu: new(atomic.Int64)}
}

// server starts it at another port each time: nobody has to know how to take over one of
// which the system still remembers something.
func (y *yours) server(s *oneServer, _ string, _ []string) real.Spec {
	s.r.must(os.MkdirAll(s.dir, 0o755))
	s.addr = s.r.freePort()
	env := []string{"PORT=" + portOf(s.addr), "DIR=" + s.dir}
	if s.place != nil {
		s.peers = s.r.freePort()
		env = append(env, "PEER_PORT="+portOf(s.peers))
	}
	return real.Spec{Name: s.name, Path: y.Command[0], Args: y.Command[1:], Env: append(env, s.place...)}
}

// freePort returns an address on loopback where nobody listens, with a port that the system
// does not give to connections by itself.
func (r *Run) freePort() string {
	for {
		l, err := net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", 10_000+rand.IntN(20_000)))
		if err == nil {
			defer l.Close()
			return l.Addr().String()
		}
		r.proceed()
	}
}

func portOf(addr string) string { return addr[strings.LastIndexByte(addr, ':')+1:] }

// longest is how long the first start may take: the program may have to be compiled.
const longest = 10 * time.Minute

func (y *yours) ready(s *oneServer) {
	took := y.listens(s)
	if y.slack() == 0 && took > 3*time.Second { // perhaps it was compiled; the others go by the second start
		s.kill()
		s.begin("")
		took = y.listens(s)
	}
	y.mu.Lock()
	y.start = (cmp.Or(y.start, took) + took) / 2
	y.mu.Unlock()
	s.r.rec.Sample(s.name, started, took.Seconds())
	if s.place != nil {
		y.door(s)
	}
	go func(p *real.Process) { // nobody waits for a store that has ended
		if _, err := p.Wait(s.r.ctx); err == nil && y.crashed(s.r, p) != "" {
			s.r.giveUp(errLost)
		}
	}(s.server)
}

// door finds out where a node hears the others: at its PEER_PORT, if the first one that ever
// started has listened there soon, or else at its PORT.
func (y *yours) door(s *oneServer) {
	opens := func(limit time.Duration) bool {
		return s.r.within(limit, "", func() bool { return accepts(s.peers) }) == nil
	}
	y.first.Do(func() { y.apart = opens(time.Second + y.slack()) })
	if !y.apart || !opens(patience) {
		s.peers = s.addr
	}
}

// started is the name of the sample that says how many seconds a start has taken.
const started = "start"

// listens waits until the store takes connections, and returns how long that took. One that
// ends before, or never does, has broken a promise: most often it cannot read what it has written.
func (y *yours) listens(s *oneServer) time.Duration {
	limit, what := longest, "starting your store…"
	if y.slack() > 0 {
		limit, what = 2*patience+5*y.slack(), "restarting your store…"
	}
	telling := time.AfterFunc(time.Second, func() { y.Tell(what) })
	asking := time.AfterFunc(10*time.Second, func() {
		y.Tell(Unheard + portOf(s.addr) + " yet. Does your program listen at the PORT in its environment?")
	})
	defer func() {
		telling.Stop()
		asking.Stop()
		y.Tell("")
	}()
	err := s.r.within(limit, "", func() bool { return s.server.Ended() || greets(s.addr) })
	s.r.proceed()
	again := ""
	if files, _ := os.ReadDir(s.dir); len(files) > 0 {
		again = " again"
	}
	switch {
	case s.server.Ended():
		s.r.lost(s, "did not start%s: it %v%s", again, s.server.Exit(), lastWords(s.server))
	case err != nil:
		s.r.lost(s, "did not start%s: nobody listens at 127.0.0.1:%s, which is its PORT, after %v%s", again, portOf(s.addr), limit.Round(time.Second), lastWords(s.server))
	}
	return time.Since(s.began)
}

// lost ends the run, because there is no store any more.
func (r *Run) lost(s *oneServer, format string, args ...any) {
	s.server.MayEnd = true // it is said here
	r.rec.Event(history.Event{Kind: "crash", Node: s.name, Text: fmt.Sprintf(format, args...)})
	r.giveUp(errLost)
	runtime.Goexit()
}

var errLost = errors.New("there is no store any more")

// Unheard is how Yours.Tell is told that a store does not listen.
const Unheard = "Nobody listens at 127.0.0.1:"

// greets reports whether somebody takes connections at an address. It asks for something, and
// somebody waits for the answer: some servers take it badly if nobody says anything, or hangs up.
func greets(addr string) bool {
	c, err := net.Dial("tcp", addr)
	if err != nil {
		return false
	}
	go func() {
		defer c.Close()
		c.SetDeadline(time.Now().Add(patience))
		fmt.Fprintf(c, "GET /kv?limit=1 HTTP/1.1\r\nHost: %s\r\nConnection: close\r\n\r\n", addr)
		if a, err := http.ReadResponse(bufio.NewReader(c), nil); err == nil {
			io.Copy(io.Discard, a.Body)
		}
	}()
	return true
}

func (y *yours) crashed(_ *Run, p *real.Process) string {
	if p.Asked() || p.MayEnd || isClient(p) {
		return ""
	}
	return fmt.Sprintf("%v, and nobody had told it to%s", p.Exit(), lastWords(p))
}

func isClient(p *real.Process) bool { return strings.HasPrefix(p.Name, "client ") }

// fault blames the store for what does not happen in time.
func (y *yours) fault(err error) string {
	switch {
	case errors.Is(err, errLost): // the crash is what counts
		return "note"
	case errors.Is(err, errNotEmpty):
		return "crash"
	case errors.As(err, new(overdue)):
		return "overdue"
	}
	return "trouble"
}

// lastWords are the last lines that a program wrote, for the end of a sentence.
func lastWords(p *real.Process) string {
	said := cmp.Or(strings.TrimSpace(p.Stderr()), strings.TrimSpace(p.Stdout()))
	lines := slices.DeleteFunc(strings.Split(said, "\n"), func(line string) bool {
		return line == "" || strings.Contains(line, " HTTP/1.") // many servers list their requests
	})
	if len(lines) == 0 {
		return ""
	}
	return "; its last words:\n" + strings.Join(lines[max(0, len(lines)-10):], "\n")
}

// stopped does not ask how the program ended: some parents, and Java, have their own ideas.
func (y *yours) stopped(s *oneServer) {
	_, err := s.r.ended(s.server)
	s.r.inTime("drain", err == nil, "your store was asked to stop, and everybody had an answer; then it has to end%s", orNothing(err))
}

// shell lets a client that knows several nodes know all of them, for none has to say who leads.
func (y *yours) shell(w *worker, address string, _ ...string) real.Spec {
	if c, ok := w.r.sys.(*cluster); ok && strings.Contains(address, ",") {
		for _, p := range c.fronts {
			if !strings.Contains(address, p.URL()) {
				address += "," + p.URL()
			}
		}
	}
	limit := cmp.Or(w.r.cell.Patience, clientPatience) + y.slack()
	args := append(slices.Clone(y.Client[1:]), "-connect", address, "-timeout", limit.String(), fmt.Sprintf("-plain=%v", w.r.cell.Plain))
	return real.Spec{Name: w.name(), Path: y.Client[0], Args: args}
}

// leave keeps the files of a store that has broken a promise, and what it said.
func (y *yours) leave(r *Run) (said string) {
	if check.All(r.judged).Verdict == check.Pass {
		os.RemoveAll(r.dir)
		return ""
	}
	starts := map[string]int{}
	for _, p := range r.procs {
		if !isClient(p) {
			starts[p.Name]++
			name := fmt.Sprintf("%s-said-%d.txt", p.Name, starts[p.Name])
			os.WriteFile(filepath.Join(r.dir, name), []byte(p.Stdout()+p.Stderr()), 0o644)
			said = lastWords(p)
		}
	}
	return said
}

func (y *yours) budget() time.Duration {
	if y.slack() == 0 {
		return longest + time.Minute
	}
	return time.Minute + 20*y.slack()
}

// done has what most frameworks say if nobody says anything, too.
func (y *yours) done() []int { return []int{http.StatusNoContent, http.StatusOK, http.StatusCreated} }

// slack is twice what a start takes: the next one may take longer.
func (y *yours) slack() time.Duration {
	y.mu.Lock()
	defer y.mu.Unlock()
	return 2 * y.start
}

func (y *yours) place(c *cluster, i int) []string {
	var peers []string
	for _, w := range c.waysFrom(i) {
		peers = append(peers, fmt.Sprintf("%d=%s", w.to, c.ways[w].Addr()))
	}
	return []string{fmt.Sprintf("ID=%d", i), "PEERS=" + strings.Join(peers, ",")}
}

// reign asks a node for a change that cannot happen, since its condition never holds: who
// leads says 412, and the others 503, or where to go.
func (y *yours) reign(c *cluster, i int) int {
	a := c.r.curl(ask{method: http.MethodPut, path: "/kv/nobody", body: "x", header: `If-Match: "1"`}, c.node(i).addr)
	if a.err == nil && a.StatusCode == http.StatusPreconditionFailed {
		return 1
	}
	return 0
}

// counts has nobody to ask.
func (y *yours) counts(*cluster, int) int { return nodes }

func (y *yours) settle(c *cluster) { c.find() }

func (y *yours) tells() bool { return false }
