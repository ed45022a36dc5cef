package launch

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"

	"zeyrho/harness/judge/program"
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/real"
	"zeyrho/harness/util/ports"
)

// node is one copy of the reader's program.
type node struct {
	program.Node
	process *real.Process // nil until its first start
	link    *real.Proxy   // the address at which its peers reach it; nil if it has no peers
}

func loopback(port int) string { return fmt.Sprint("127.0.0.1:", port) }

func (n *node) addr() string { return loopback(n.Port) }

func (n *node) isRunning() bool { return n.process != nil && !n.process.Ended() }

// addNode sets up a node, without starting it.
func (sh *shell) addNode(name string, port int, env ...string) *node {
	n := &node{Name: name, Port: port, Dir: filepath.Join(sh.dir, name), Env: env}
	n.IsIsolated = func() bool {
		return !slices.ContainsFunc(sh.nodes, func(other *node) bool { return other != n && other.isRunning() })
	}
	sh.nodes = append(sh.nodes, n)
	return n
}

// start starts nodes, one after another because the first start may compile the program.
func (sh *shell) start(nodes ...*node) error {
	for _, n := range nodes {
		if err := sh.startOne(n); err != nil {
			return err
		}
	}
	return nil
}

func (sh *shell) startOne(n *node) error {
	if !ports.IsFree(n.Port) {
		return errTaken(n.Port)
	}
	spec, err := sh.program.Spec(sh.ctx, &n.Node)
	if err != nil {
		return err
	}
	if err := n.routeLink(); err != nil { // at once, because a node may want a quorum before it listens on PORT
		return err
	}
	spec.MayEnd = true
	spec.Prints = func(line string) { sh.say("[%s] %s", n.Name, describe.Excerpt(line)) }
	process, err := sh.world.Start(spec)
	if err != nil {
		return err
	}
	n.process = process

	if _, err := sh.program.Await(sh.ctx, &n.Node, process); err != nil {
		return cmp.Or(sh.ctx.Err(), fmt.Errorf("%s did not start: %w", n.Name, err))
	}
	return n.routeLink()
}

// routeLink sends the other nodes' messages to where n listens for them.
func (n *node) routeLink() error {
	if n.link == nil {
		return nil
	}
	return n.link.SetBackend(n.PeerAddr)
}

func (sh *shell) showWarning(n program.Notice) {
	if n.Kind == program.Warning {
		sh.say("%s Press ctrl-C to cancel.", n.Text)
	}
}

func errTaken(port int) error {
	return fmt.Errorf("port %d is in use. Stop the program that is using it, or choose other ports: PORT=8070 for run-members and run-shards, -port 8070 for launch", port)
}
