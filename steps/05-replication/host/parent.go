package host

import (
	"bufio"
	"io"
	"strings"
	"sync/atomic"

	"zeyrho/steps/05-replication/node"
)

// parent represents the process that started this node with -with-parent. That process can block the node's messages
// to and from chosen peers, so that you can try a network partition on one machine.
type parent struct {
	cut atomic.Value // the names of the peers whose messages are blocked, from the latest line that the parent process sent
}

// follow reads lines from the parent process. Each line names the peers whose messages are now blocked, such
// as "n2, n3". When the input ends, the parent has exited, and follow calls end().
func (p *parent) follow(input io.Reader, end func()) {
	lines := bufio.NewScanner(input)
	for lines.Scan() {
		p.cut.Store(" " + lines.Text() + ",")
	}
	end()
}

// reaches reports whether this node may exchange messages with the given node: the parent process has not cut their link.
func (p *parent) reaches(id node.ID) bool {
	cut, _ := p.cut.Load().(string)
	return !strings.Contains(cut, " "+id.String()+",")
}
