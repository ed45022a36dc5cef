package launch

import (
	"fmt"
	"net"
	"os"
	"path/filepath"
	"time"

	"zeyrho/harness/internal/excerpt"
	"zeyrho/harness/internal/ports"
	"zeyrho/harness/real"
)

// node is one copy of the reader's program.
type node struct {
	name    string
	port    int
	env     []string
	process *real.Process // nil until its first start
	link    *real.Proxy   // the address at which its peers reach it; nil if it has no peers
}

func loopback(port int) string { return fmt.Sprint("127.0.0.1:", port) }

func (n *node) addr() string { return loopback(n.port) }

func (n *node) isRunning() bool { return n.process != nil && !n.process.Ended() }

// start starts nodes, one after another because the first start may compile the program.
func (sh *shell) start(nodes ...*node) error {
	for _, n := range nodes {
		if err := checkFree(n.port); err != nil {
			return err
		}
		dir := filepath.Join(sh.dir, n.name)
		if err := os.MkdirAll(dir, 0o755); err != nil {
			return err
		}
		peerAddr, err := ports.Reserve(sh.ctx)
		if err != nil {
			return err
		}
		_, peerPort, _ := net.SplitHostPort(peerAddr)
		spec := sh.program
		spec.Name, spec.Port, spec.MayEnd = n.name, n.port, true
		spec.Env = append([]string{fmt.Sprint("PORT=", n.port), "DIR=" + dir, "PYTHONUNBUFFERED=1"}, n.env...)
		if n.link != nil {
			spec.Env = append(spec.Env, "PEER_PORT="+peerPort)
		}
		spec.Prints = func(line string) { sh.say("[%s] %s", n.name, excerpt.Line(line)) }
		if n.process, err = sh.world.Start(spec); err != nil {
			return err
		}
		if err := sh.awaitListening(n); err != nil {
			return err
		}
		if err := n.routeLink(peerAddr); err != nil {
			return err
		}
	}
	return nil
}

// routeLink sends the other nodes' messages to peerAddr if the node listens there, and otherwise to its PORT.
func (n *node) routeLink(peerAddr string) error {
	switch {
	case n.link == nil:
		return nil
	case accepts(peerAddr):
		return n.link.SetBackend(peerAddr)
	}
	return n.link.SetBackend(n.addr())
}

func checkFree(port int) error {
	l, err := net.Listen("tcp", loopback(port))
	if err != nil {
		return errTaken(port)
	}
	return l.Close()
}

func errTaken(port int) error {
	return fmt.Errorf("port %d is taken. End the program that has it, or choose other ports: PORT=8070 for make, -port 8070 for launch", port)
}

// awaitListening waits for as long as a compiler may need, and says so if that is long.
func (sh *shell) awaitListening(n *node) error {
	slow := time.AfterFunc(5*time.Second, func() { sh.say("Nobody is listening at %s yet. Ctrl-C gives up.", n.addr()) })
	defer slow.Stop()
	for !accepts(n.addr()) {
		select {
		case <-sh.ctx.Done():
			return sh.ctx.Err()
		case <-time.After(10 * time.Millisecond):
		}
		if !n.isRunning() {
			return fmt.Errorf("%s did not start: %v", n.name, n.process.Exit())
		}
	}
	return nil
}

func accepts(addr string) bool {
	conn, err := net.DialTimeout("tcp", addr, time.Second)
	if err == nil {
		conn.Close()
	}
	return err == nil
}
