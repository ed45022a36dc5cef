//go:build !nohttp

package matrix

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"zeyrho/harness/rig"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/curl"
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/feature"
	"zeyrho/harness/rig/real"
	"zeyrho/harness/rig/workload"
)

func slowClients() Scenario {
	return Scenario{
		Name: "slow-clients",
		Asks: "Hundreds of clients send nothing, send very slowly, or ask for a lot and read none of it: is a normal client still served, in bounded memory?",
		Cells: withSlowElections(forColumns(feature.Server.Columns(), Cell{
			World: Real, Expect: Pass, Run: runSlowClients, Flags: []string{"-timeout", "1s", "-connections", fmt.Sprint(maxConnections)},
			Checkers: []check.Checker{workload.AnsweredWithoutFaults, workload.Linearizable, check.Gap("faults", time.Second), workload.Liveness(2), check.Coverage(check.Need{OK: 100}), check.Witness("bounds"), check.Witness("patience"), check.Witness("bytes")},
		})),
	}
}

// runSlowClients connects many bad clients while two honest ones work. The bad clients stay silent, send a
// header or a body byte by byte, or ask for a lot and read nothing. The server must get rid of
// them.
func runSlowClients(r *rig.Run) {
	addr, server := r.TheServer().Addr, r.TheServer().Process
	idle, _ := server.Files()
	r.Load("warm-up", 2, workload.MixedOps(r.Scaled(20), workload.Keys(3)))
	readTogether(r)
	s := newSlow(r.Ctx, addr, 2*maxConnections)
	defer s.close()
	r.RecordFault("network", fmt.Sprintf("%d slow clients connect", len(s.conns)))
	checkConnectionLimit(r, s)
	for range largeAnswerSlots {
		c, err := (&net.Dialer{Timeout: rig.OpTimeout, Control: tinyReceiveBuffer}).DialContext(r.Ctx, "tcp", addr)
		r.Must(err)
		defer c.Close()
		io.WriteString(c, strings.Repeat(askLarge(0), 50)) // after a refusal, the next request is already waiting
	}
	refused := awaitLargeValueStatus(r, http.StatusServiceUnavailable)
	r.ExpectAwaited("bounds", refused, "%d clients ask for large values and read nothing, so there ought to be no room for another large answer%s", largeAnswerSlots, describe.ErrorSuffix(refused))
	r.TryLoad("faults", 2, func(w *rig.Worker) {
		for s.connected() > 0 && time.Since(s.start) < slowBound && r.Ctx.Err() == nil {
			workload.MixedOps(2, workload.Keys(3))(w)
			r.Sleep(20 * time.Millisecond)
		}
		workload.MixedOps(r.Scaled(40), workload.Keys(3))(w)
		checkOpenFiles(r, server, idle) // while the honest clients are there
	})
	areGone := s.connected() == 0 && len(s.conns) > maxConnections*3/2
	r.ExpectInTime("patience", s.start, areGone, "after %v, %d of %d slow clients are still connected; the server's timeout is 1 s", time.Since(s.start).Round(time.Second), s.connected(), len(s.conns))
	checkMemory(r, server, 128<<20)
	workload.CheckLiveness(r, 2)
	served := awaitLargeValueStatus(r, http.StatusOK)
	r.ExpectAwaited("patience", served, "clients that read nothing ought to be cut off, so that others get large answers again%s", describe.ErrorSuffix(served))
	checkOpenFiles(r, server, idle)
}

// largeAnswerSlots is the number of large answers that may be on their way at once.
const largeAnswerSlots = 16

// tinyReceiveBuffer gives a connection a tiny receive buffer. Even so, the system accepts 1.6 MiB for it.
func tinyReceiveBuffer(_, _ string, c syscall.RawConn) error {
	return c.Control(func(fd uintptr) { unix.SetsockoptInt(int(fd), unix.SOL_SOCKET, unix.SO_RCVBUF, 1024) })
}

func askLarge(i int) string {
	return fmt.Sprintf("GET /kv/large%d HTTP/1.1\r\nHost: localhost\r\n\r\n", i)
}

// awaitLargeValueStatus asks for a large value until the answer has the status want.
func awaitLargeValueStatus(r *rig.Run, want int) error {
	last := "none"
	err := r.Within(slowBound, fmt.Sprintf("a large value is answered with %d", want), func() bool {
		r.Sleep(50 * time.Millisecond)
		status, err := curl.Raw(r.Ctx, r.TheServer().Addr, askLarge(0))
		last = fmt.Sprintf("%d%s", status, describe.ErrorSuffix(err))
		return err == nil && status == want
	})
	if err != nil {
		return fmt.Errorf("%w. The last answer was %s", err, last)
	}
	return nil
}

// readTogether writes some large values and then asks for them all at the same time, several times over.
// It reads one connection after the other, so the server has to stop in the middle of an answer while it
// sends others. If it reuses a buffer too early, that shows in the bytes.
func readTogether(r *rig.Run) {
	addr := r.TheServer().Addr
	var values [3]string
	for i := range values {
		values[i] = check.MakeValue(i, 0, 1<<20)
		put := fmt.Sprintf("PUT /kv/large%d HTTP/1.1\r\nHost: localhost\r\nContent-Length: %d\r\n\r\n%s", i, len(values[i]), values[i])
		r.Must(r.Within(slowBound, "a large value is taken", func() bool { // a busy machine may cause an election
			status, err := curl.Raw(r.Ctx, addr, put)
			return err == nil && status == http.StatusNoContent
		}))
	}
	const times = 6 // more than the system has buffers for
	var in [len(values)]*bufio.Reader
	for i := range in {
		c, err := curl.Dial(r.Ctx, addr)
		r.Must(err)
		defer c.Close()
		io.WriteString(c, strings.Repeat(askLarge(i), times))
		in[i] = bufio.NewReader(c)
	}
	for i, want := range values {
		for range times {
			resp, err := http.ReadResponse(in[i], nil)
			r.Must(err)
			if body, err := io.ReadAll(resp.Body); err != nil || string(body) != want {
				r.ExpectResult("bytes", err, false, "large values are read at the same moment, and one of them differs from what was written%s", describe.ErrorSuffix(err))
				return
			}
		}
	}
	r.Expect("bytes", true, "%d large values are read at the same moment, %d times: every byte is as it was written", len(values), times)
}

// checkConnectionLimit checks a server that has more clients than it allows, before any timeout has
// expired. The server must keep to its limit and still serve a newcomer.
func checkConnectionLimit(r *rig.Run, s *slowClientSet) {
	for s.connected() > maxConnections && time.Since(s.start) < 700*time.Millisecond {
		r.Sleep(5 * time.Millisecond)
	}
	stay := s.connected()
	status, err := curl.Raw(r.Ctx, r.TheServer().Addr, "GET /status HTTP/1.1\r\nHost: localhost\r\n\r\n")
	if early := time.Since(s.start) < 900*time.Millisecond; !early {
		r.Fail(errors.New("the machine is too slow: there is no telling which clients were crowded out and which timed out"))
		return
	}
	r.ExpectInTime("bounds", s.start, stay <= maxConnections, "%d of %d slow clients are still connected; the server's limit is %d", stay, len(s.conns), maxConnections)
	r.ExpectInTime("patience", s.start, err == nil && status == 200, "among the slow clients, a new client is answered with %d%s", status, describe.ErrorSuffix(err))
}

// maxConnections is the number of connections that the server may keep.
const maxConnections = 100

// checkOpenFiles checks that a server does not have many more files open than before.
func checkOpenFiles(r *rig.Run, server *real.Process, before int) {
	if files, ok := server.Files(); ok {
		r.Expect("bounds", files < before+64, "the server has %d files and sockets open, against %d before the slow clients came", files, before)
	}
}

// slowBound is how long a server may take to get rid of a slow client, however busy the machine is.
const slowBound = 6 * time.Second

// slowClientSet is a crowd of clients that take their time.
type slowClientSet struct {
	conns []net.Conn
	start time.Time
	gone  atomic.Int64 // how many of them the server has hung up on
}

// newSlow connects n clients. A third of them say nothing, a third send a header one byte at a
// time, and a third do the same with a body.
func newSlow(ctx context.Context, addr string, n int) *slowClientSet {
	s := &slowClientSet{start: time.Now()}
	for i := range n {
		c, err := (&net.Dialer{Timeout: rig.OpTimeout}).DialContext(ctx, "tcp", addr)
		if err != nil {
			continue
		}
		s.conns = append(s.conns, c)
		go func() {
			io.Copy(io.Discard, c)
			s.gone.Add(1)
		}()
		switch i % 3 {
		case 1:
			go dribble(c, "GET /kv/k0 HTTP/1.1\r\nX: ")
		case 2:
			go dribble(c, "PUT /kv/slow HTTP/1.1\r\nHost: localhost\r\nContent-Length: 1000000\r\n\r\n")
		}
	}
	return s
}

// dribble sends head at once, then one byte after another until the connection is closed.
func dribble(c net.Conn, head string) {
	for _, err := io.WriteString(c, head); err == nil; _, err = io.WriteString(c, "y") {
		time.Sleep(100 * time.Millisecond)
	}
}

// connected returns how many clients are still connected.
func (s *slowClientSet) connected() int { return len(s.conns) - int(s.gone.Load()) }

func (s *slowClientSet) close() {
	for _, c := range s.conns {
		c.Close()
	}
}
