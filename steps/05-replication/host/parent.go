package host

import (
	"bufio"
	"io"
	"strings"
	"sync/atomic"

	"zeyrho/steps/05-replication/node"
)

// parent is the process that started this node with -with-parent. It can cut the node's links, so
// that you can try a network partition on one machine.
type parent struct {
	cut atomic.Value // its latest line
}

// follow obeys the parent process. Each line names the nodes that this node is cut off from, such
// as "n2, n3". When the input ends, the parent has ended, and follow calls end.
func (p *parent) follow(input io.Reader, end func()) {
	lines := bufio.NewScanner(input)
	for lines.Scan() {
		p.cut.Store(" " + lines.Text() + ",")
	}
	end()
}

// reaches reports whether the link between this node and id is intact.
func (p *parent) reaches(id node.ID) bool {
	cut, _ := p.cut.Load().(string)
	return !strings.Contains(cut, " "+id.String()+",")
}
