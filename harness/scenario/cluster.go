package scenario

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"zeyrho/harness/history"
	"zeyrho/harness/real"
)

// cluster is a step from 05 on: several nodes. Every way from one to another
// leads through a proxy of its own, so that each can be broken by itself. So
// does the way from clients to each node: it is what the node advertises, and a
// client that is sent from one node to another stays among proxies.
//
// Nodes go by their numbers, from 1. They are started and stopped by one
// goroutine at a time, that which carries out faults or that of the run.
type cluster struct {
	r      *Run
	group  string // what the names of its nodes begin with, if there are several groups: "a."
	nodes  []*oneServer
	fronts []*real.Proxy
	ways   map[way]*real.Proxy
	leader int // who was last made the leader, or found to be it
	number int // of the epoch in which that was; see find
}

// way is that of messages from one node to another.
type way struct{ from, to int }

// nodes is how many nodes a cluster has.
const nodes = 3

func newCluster(r *Run) *cluster {
	return &cluster{r: r, ways: map[way]*real.Proxy{}, leader: 1}
}

func nodeName(i int) string { return fmt.Sprintf("n%d", i) }

func (c *cluster) node(i int) *oneServer { return c.nodes[i-1] }

func (c *cluster) open() {
	for i := range nodes {
		c.add(i + 1)
	}
	c.begin()
}

// begin starts the nodes, the first of them as the leader, and waits until they
// know each other.
func (c *cluster) begin() {
	if c.planned() {
		c.startPlane()
	}
	first := []string{"-new"}
	for i, n := range c.nodes {
		n.place = c.r.maker.place(c, i+1)
		n.begin("127.0.0.1:0", first...)
		first = nil
	}
	for i := range c.nodes {
		c.ready(i + 1)
	}
	c.settle()
	c.whole()
}

// survives says whether the nodes themselves see to it that one of them leads.
func (c *cluster) survives() bool { return survives(c.r.cell.Column) }

// whole waits until all disks count that are there: before that, the loss of another
// one may be too much.
func (c *cluster) whole() {
	if !c.survives() {
		return
	}
	c.find()
	// A change counts as soon as it is in a log. So all logs must have it: otherwise, if the
	// leader is lost now, the others count without it.
	c.r.await("all disks count", func() bool {
		for i, one := range c.nodes {
			if !one.server.Ended() && c.r.maker.counts(c, i+1) != nodes {
				return false
			}
		}
		return true
	})
}

// find finds out who leads, if nobody has said it, other than some.
func (c *cluster) find(but ...int) { c.r.must(c.leads(but...)) }

// leads does that, too. Its error says that nobody does.
func (c *cluster) leads(but ...int) error {
	if !c.survives() {
		return nil
	}
	return c.r.until("a node leads", func() bool {
		c.number = 0
		for i, n := range c.nodes {
			if n.server.Ended() || slices.Contains(but, i+1) {
				continue
			}
			if number := c.r.maker.reign(c, i+1); number > c.number {
				c.number, c.leader = number, i+1
			}
		}
		return c.number > 0
	})
}

// replaced waits until another node leads, after something has happened to the leader.
func (c *cluster) replaced() { c.find(c.leader) }

// add makes room for a node, and the ways to it and from it.
func (c *cluster) add(i int) {
	for other := 1; other < i; other++ {
		c.ways[way{i, other}], c.ways[way{other, i}] = c.r.proxy(), c.r.proxy()
	}
	if c.planned() {
		c.ways[way{i, plane}], c.ways[way{plane, i}] = c.r.proxy(), c.r.proxy()
	}
	c.fronts = append(c.fronts, c.r.proxy())
	c.nodes = append(c.nodes, c.r.newServer(c.group+nodeName(i), slices.Concat([]string{"-id", fmt.Sprint(i), "-peer-listen", "127.0.0.1:0"}, c.eager(), c.r.cell.Flags)...))
}

// eager lets nodes of step 06 make snapshots, and cut their logs, so often that
// it happens in a run. What the cell says has the last word.
func (c *cluster) eager() []string {
	if c.r.cell.Column < "06" || c.r.cell.Lazy {
		return nil
	}
	return []string{"-snapshot-every", "8192", "-keep", "20", "-segment", "4096"}
}

// calm keeps the leader where nodes would replace one that a busy machine holds up: who leads is
// not the question.
func calm(cells []Cell) []Cell {
	for i, c := range cells {
		if survives(c.Column) {
			cells[i].Flags = append(slices.Clone(c.Flags), "-election-timeout", "3s")
		}
	}
	return cells
}

// ready waits until a node listens, and leads the ways to it there.
func (c *cluster) ready(i int) {
	n := c.node(i)
	n.ready()
	c.r.must(c.fronts[i-1].SetBackend(n.addr))
	c.hears(i, n.peers)
}

// hears leads the ways to a node to where it hears the others.
func (c *cluster) hears(i int, peers string) {
	for w, p := range c.ways {
		if w.to == i {
			c.r.must(p.SetBackend(peers))
		}
	}
}

// spec lets a worker know all nodes, another one first each, or those that it is
// to know.
func (c *cluster) spec(w *worker) real.Spec {
	among, more := w.among, []string(nil)
	for i := range nodes {
		if w.among == nil {
			among = append(among, 1+(w.n+i)%nodes)
		}
	}
	if w.level != "" {
		more = []string{"-read", w.level}
	}
	return c.r.maker.shell(w, c.addresses(among...), more...)
}

// addresses returns where clients reach some nodes.
func (c *cluster) addresses(among ...int) string {
	var urls []string
	for _, i := range among {
		urls = append(urls, c.fronts[i-1].URL())
	}
	return strings.Join(urls, ",")
}

// kill ends the leader.
func (c *cluster) kill() { c.node(c.leader).kill() }

// restart brings it back, as the leader. In step 07 another one may lead by then.
func (c *cluster) restart() {
	c.start(c.leader)
	c.find()
}

// start starts a node again, with what is left on its disk.
func (c *cluster) start(i int) {
	n := c.node(i)
	n.begin(n.addr)
	c.ready(i)
}

// bounce kills a node, and starts it again.
func (c *cluster) bounce(i int) {
	c.node(i).kill()
	c.start(i)
}

// unasked reports whether p is a node: it has no reason to end by itself.
func (c *cluster) unasked(p *real.Process) bool {
	return slices.ContainsFunc(c.nodes, func(n *oneServer) bool { return n.name == p.Name })
}

// ask reads the JSON that a node has at a path.
func (c *cluster) ask(i int, path string, into any) error {
	a := c.r.send(time.Second, ask{method: http.MethodGet, path: path}, c.node(i).addr)
	if !a.ok() {
		return fmt.Errorf("GET %s got the answer %s", path, a)
	}
	return json.Unmarshal([]byte(a.body), into)
}

// disturb does something to ways, and returns what mends them.
func (c *cluster) disturb(what string, ways []way, do func(*real.Proxy)) (mend func()) {
	var over []func()
	for _, w := range ways {
		over = append(over, c.r.rec.Lasting(history.Event{Kind: "fault", Node: nodeName(w.from), To: nodeName(w.to), Text: what}))
		do(c.ways[w])
	}
	return func() {
		for i, w := range ways {
			c.r.must(c.ways[w].Pass())
			over[i]()
		}
	}
}

// waysFrom returns the ways from a node to each other one.
func (c *cluster) waysFrom(i int) (all []way) {
	for other := 1; other <= len(c.nodes); other++ {
		if other != i {
			all = append(all, way{i, other})
		}
	}
	return all
}

// waysTo returns the ways to a node from each other one.
func (c *cluster) waysTo(i int) (all []way) {
	for _, w := range c.waysFrom(i) {
		all = append(all, way{w.to, w.from})
	}
	return all
}

// waysOf returns the ways from a node and to it.
func (c *cluster) waysOf(i int) []way { return append(c.waysFrom(i), c.waysTo(i)...) }

// freeze lets nothing arrive.
func freeze(p *real.Proxy) { p.Freeze() }

// settle waits until all nodes that run hold the same, but not for ever.
func (c *cluster) settle() { c.r.maker.settle(c) }

// plane is the number of the control plane, in columns that have one. It is none of
// the nodes, and the ways to it are like those between them.
const plane = 9

// planned says whether a control plane says who leads.
func (c *cluster) planned() bool { return c.r.cell.Column == "07-controlplane" }

// startPlane starts the control plane.
func (c *cluster) startPlane() {
	s := c.r.newServer(nodeName(plane), "-id", fmt.Sprint(plane), "-peer-listen", "127.0.0.1:0", "-advertise", "http://127.0.0.1:9") // no client has any business there
	s.place = c.r.maker.place(c, plane)
	s.open()
	c.hears(plane, s.peers)
}
