package gateway

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"zeyrho/harness/matrix/audit"
	"zeyrho/harness/matrix/recipe"
	"zeyrho/harness/rig/feature"
	"zeyrho/harness/rig/memdisk"
	"zeyrho/harness/util/stacktrace"
	"zeyrho/steps/03-server/client"
	"zeyrho/steps/03-server/server"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/api"
	"zeyrho/steps/05-replication/guard"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/05-replication/transport"
	"zeyrho/steps/06-catchup/catchup"
	"zeyrho/steps/07-failover/controlplane"
	"zeyrho/steps/07-failover/election"
	"zeyrho/steps/07-failover/pace"
	"zeyrho/steps/07-failover/reads"
	"zeyrho/steps/08-transactions/shards/partition"
	"zeyrho/steps/08-transactions/wire"
	"zeyrho/steps/support/program"
)

const (
	electionTimeout = 500 * time.Millisecond
	serverTimeout   = 2 * time.Second
	plane           = node.ID(9) // the control plane, in a column that has one
)

// host is a machine with a disk, on which one process after another runs a node.
type host struct {
	deployment *Deployment
	group      string
	id         node.ID
	disk       *memdisk.Disk

	struck                    atomic.Bool // a fault of the whole host is under way
	cutOff, mute, noisy, slow atomic.Bool // its links are cut; they swallow what it sends; they flip bits; its disk hangs

	process atomic.Pointer[process] // the latest
}

// process is a node with everything that a step's program puts around it.
type process struct {
	node     *recipe.Node
	loop     *node.Loop
	store    server.Store   // nil for the control plane
	server   *server.Server // likewise
	kill     func()
	stopLoop func()        // ends the node, but not its server
	stopped  chan struct{} // closed when the node no longer uses the disk
}

func (h *host) name() string        { return h.group + "." + h.id.String() }
func (h *host) url() string         { return "http://" + h.name() + ":80" }
func (h *host) peerAddress() string { return h.name() + ":81" }

func (h *host) current() *process { return h.process.Load() }

// start starts a process. If first is set, its node begins the cluster.
func (h *host) start(first bool) {
	w := h.deployment
	alive, kill := context.WithCancel(context.Background())
	running, stopLoop := context.WithCancel(alive)
	p := &process{loop: node.NewLoop(), kill: kill, stopLoop: stopLoop, stopped: make(chan struct{})}
	p.loop.Room = w.settings.Room
	h.disk.Before = nil
	if err := h.open(p, first); err != nil {
		w.crash(h.name(), "does not start: "+err.Error())
		return
	}
	h.disk.Before = h.awaitDisk

	peers := h.connect(alive, p.loop)
	if h.id != plane {
		h.serve(alive, p, peers)
	}
	h.process.Store(p)

	w.tasks.Go(func() {
		defer close(p.stopped)
		w.guard(h.name(), func() {
			if err := p.loop.Run(running, p.node.Node, peers.Send); err != nil {
				w.crash(h.name(), "ended: "+err.Error())
			}
		})
	})
}

// stop kills the process, and waits until it no longer uses the disk.
func (h *host) stop() {
	p := h.current()
	p.kill()
	<-p.stopped
}

// restart kills the process and, after a while, starts another. The disk loses some of what was not
// synced.
func (h *host) restart(after time.Duration) {
	h.stop()
	time.Sleep(after)
	h.disk = h.disk.After(h.disk.Draw(h.deployment.Rand))
	h.start(false)
}

// open opens the node of p.
func (h *host) open(p *process, first bool) (err error) {
	w := h.deployment
	around := env{Loop: p.loop, deployment: w}
	c := recipe.Config{
		Self: h.id, SegmentSize: 16 << 10, Timeout: electionTimeout,
		Catchup: catchup.Config{Every: 4 << 10, Keep: 10},
		Plane:   controlplane.Config{Mode: controlplane.Confirmed, ID: plane, Timeout: electionTimeout},
	}
	if h.id == plane {
		p.node = new(recipe.Node)
		p.node.Node, err = controlplane.Open(c.Plane, around, h.disk)
		return err
	}

	for _, other := range h.others() {
		if other.id != plane {
			c.Peers = append(c.Peers, other.id)
		}
	}
	if first {
		c.New = &machine.Settings{Sessions: w.settings.Sessions}
	}
	p.node, err = recipe.Open(w.column, c, around, h.disk)
	if err != nil {
		return err
	}
	p.node.Modules = append(p.node.Modules, &inspector{h, audit.New(p.node)})
	return nil
}

// others returns the other hosts of the group.
func (h *host) others() []*host {
	return slices.DeleteFunc(slices.Clone(h.deployment.hosts), func(o *host) bool { return o == h || o.group != h.group })
}

// awaitDisk takes the time that an operation of the disk takes.
func (h *host) awaitDisk(op memdisk.Op) {
	if op.Kind != memdisk.Sync {
		return
	}
	time.Sleep(h.deployment.upTo(2 * time.Millisecond))
	for h.slow.Load() {
		time.Sleep(50 * time.Millisecond)
	}
}

// connect returns a transport between loop and the other nodes of the group.
func (h *host) connect(alive context.Context, loop *node.Loop) *transport.Transport {
	network := h.deployment.network
	others := map[string]*host{}
	open := map[string]*atomic.Int64{}
	for _, other := range h.others() {
		others[other.peerAddress()] = other
		open[other.peerAddress()] = new(atomic.Int64)
	}
	t := transport.New(alive, transport.Config{
		Cluster: h.group, Self: h.id, URL: h.url(), Address: h.peerAddress(),
		Kinds:   slices.Concat(replication.Kinds, guard.Kinds, catchup.Kinds, election.Kinds, pace.Kinds, reads.Kinds, controlplane.Kinds),
		Receive: loop.Tell,
		Log:     slog.New(slog.DiscardHandler),
		Dial: func(kind, address string, _ time.Duration) (net.Conn, error) {
			conn, err := network.dial(alive, kind, address)
			if err != nil {
				return nil, err
			}
			if open[address].Add(1) > 1 {
				h.deployment.Expect("rest", false, "%s connects to %s again, and has not closed the connection that it had", h.name(), address)
			}
			return &link{Conn: conn, from: h, to: others[address], open: open[address]}, nil
		},
	})
	for address, other := range others {
		t.Set(other.id, address)
	}
	l := network.listen(alive, h.peerAddress())
	h.deployment.tasks.Go(func() { t.Serve(l) })
	return t
}

// serve gives p the server of the column's step, behind the gateway.
func (h *host) serve(alive context.Context, p *process, peers *transport.Transport) {
	w := h.deployment
	s := &api.Store{Loop: p.loop, ClientURL: func(id node.ID) string { return peers.Peer(id).URL }}
	if feature.Failover.In(w.column) {
		s.Levels = []replication.Level{reads.Linearizable}
	}
	o := program.Opened{Store: s, Wrap: s.Wrap}
	if feature.Transactions.In(w.column) {
		all, self := w.Groups, h.group
		if self == w.Spare.Name {
			all = w.all
		}
		if len(all) == 1 { // behave as if there were no -group
			all, self = nil, ""
		}
		o = partition.Serve(wire.Serve(o), w.dialGroups(all, client.Config{Timeout: 2 * time.Second, TryTimeout: time.Second}), self)
	}

	p.store = o.Store
	p.server = server.New(o.Store, server.Config{
		Timeout: serverTimeout,
		Log:     slog.New(slog.NewTextHandler(panics{h}, nil)),
		Changes: o.Changes,
		Wrap:    func(inner http.Handler) http.Handler { return w.gateway.before(h, o.Wrap(inner)) },
	})
	l := w.network.listen(alive, strings.TrimPrefix(h.url(), "http://"))
	w.tasks.Go(func() { p.server.Run(alive, l) }) // it ends only by being killed
}

// panics is a server's log. It records a handler's panic, which package http only logs.
type panics struct{ *host }

// handlerPanic finds the value of a panic in a line of that log. The stack follows it.
var handlerPanic = regexp.MustCompile(`http: panic serving \S* (.*?)(\\ngoroutine |\n|$)`)

func (p panics) Write(line []byte) (int, error) {
	if found := handlerPanic.FindSubmatch(line); found != nil {
		p.deployment.crash(p.name(), fmt.Sprintf("panic%s: %.300s", stacktrace.In(string(line)), found[1]))
	}
	return len(line), nil
}

// env is a node's Loop, with the deployment's random numbers.
type env struct {
	*node.Loop
	deployment *Deployment
}

func (e env) Rand() uint64 { return e.deployment.Rand.Uint64() }

// Start does the work in a turn of its own, because a simulated disk is for one goroutine.
func (e env) Start(work, done func()) {
	e.Loop.Start(func() {}, func() {
		work()
		done()
	})
}
