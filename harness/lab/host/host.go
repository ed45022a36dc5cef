// Package host runs a node of steps 05 to 08 as a process. It provides a directory, a port for the
// node's peers, the HTTP endpoints that are not the store's, and the flags that say who the node is
// and where the others are. You do not need to read it to understand the steps.
package host

import (
	"bufio"
	"context"
	"errors"

	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"os"
	"reflect"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"

	"zeyrho/harness/lab/pipeline"
	"zeyrho/steps/02-concurrency/place"
	"zeyrho/steps/03-server/program"
	"zeyrho/steps/04-journal/disk"
	"zeyrho/steps/05-replication/api"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/05-replication/transport"
	"zeyrho/steps/06-catchup/catchup"
	"zeyrho/steps/07-failover/controlplane"
	"zeyrho/steps/07-failover/election"
	"zeyrho/steps/07-failover/reads"
	"zeyrho/steps/07-failover/store"
)

// Part is the node that a step has opened.
type Part struct {
	Node        *node.Node
	Replication *replication.Replication // nil for the control plane
	Catchup     *catchup.Catchup         // nil before step 06
	Failover    *store.Node              // nil before step 07
}

// World is what a node finds around it.
type World struct {
	node.Env
	Disk  disk.Disk
	Table func(node.ID, string) // is called with each member's peer address
}

// host is a node with everything around it.
type host struct {
	Part
	flags     *Flags
	loop      *node.Loop
	transport *transport.Transport
	store     *api.Store
	watch     *watch               // nil before step 07, and for the control plane
	transfers map[node.ID]transfer // keyed by the receiving node; 0 means this node
	ended     chan struct{}
	failed    error
	cut       atomic.Value // the parent's latest line, which names the nodes we are cut off from
}

// little is the amount of live data below which a node lets garbage grow to four times that data
// before Go collects it. Normally garbage may only equal the live data.
const little = 8 << 20

// paceGarbage sets how much garbage may pile up before the next collection, as a percentage of the
// live data. before is the previous percentage. It runs again after each collection.
//
// Go collects garbage when the heap has doubled. While a node has little data, that happens
// hundreds of times a second, and a leader with many clients spends a quarter of its time on it. So
// we let the heap grow fivefold until it holds 8 MiB of live data, which costs up to 30 MiB of
// memory. Above that, Go's default applies.
//
// debug.SetMemoryLimit would not do: a node with more data than the limit would do little but
// collect.
func paceGarbage(before int) {
	if os.Getenv("GOGC") != "" { // the user has chosen a pace
		return
	}
	percent, live := 100, []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	if metrics.Read(live); live[0].Value.Uint64() < little {
		percent = 400
	}
	if percent != before { // setting it stops the world
		debug.SetGCPercent(percent)
	}
	runtime.AddCleanup(new(*byte), paceGarbage, percent)
}

// directory opens a node's directory and logs any warnings about it.
func (s Step) directory(f *Flags, log *slog.Logger) (*disk.Dir, error) {
	note := ""
	if f.Dir == "" {
		f.Dir, note = place.Default(fmt.Sprintf("%s-%v", s.Name, f.ID), fmt.Sprintf("zeyrho-%s-%d-%v", s.Name, os.Getuid(), f.ID))
	}
	d, err := disk.OpenDir(f.Dir)
	if err != nil {
		return nil, fmt.Errorf("-dir %s: %w", f.Dir, err)
	}
	for _, text := range []string{note, d.Warning()} {
		if text != "" {
			log.Warn(text)
		}
	}
	return d, nil
}

// open opens a step's node and everything around it. The peer port is already being served when it
// returns; the result holds what the caller should serve to clients.
func (s Step) open(f *Flags, log *slog.Logger) (program.Opened, error) {
	paceGarbage(0)
	d, err := s.directory(f, log)
	if err != nil {
		return program.Opened{}, err
	}
	listener, err := net.Listen("tcp", f.PeerListen)
	if err != nil {
		return program.Opened{}, fmt.Errorf("-peer-listen %s: it must be a free HOST:PORT on this machine, and the others' -peers must name it: %w", f.PeerListen, err)
	}
	ctx, stop := context.WithCancel(context.Background())
	h := &host{flags: f, loop: node.NewLoop(), transfers: map[node.ID]transfer{}, ended: make(chan struct{})}
	h.loop.Room, h.loop.Wait = f.QueueBytes, f.QueueWait
	c := transport.Config{
		Sender: transport.Sender{Cluster: f.Cluster, Self: f.ID, URL: f.Advertise}, Log: log,
		Kinds:   slices.Concat(replication.Kinds, catchup.Kinds, election.Kinds, reads.Kinds, controlplane.Kinds, []reflect.Type{reflect.TypeFor[whoLeads]()}),
		Receive: func(m node.Message, size int) bool { return h.reaches(m.From) && h.loop.Tell(m, size) },
	}
	if isPlace(f.Peers[f.ID]) {
		c.Address = f.Peers[f.ID]
	}
	h.transport = transport.New(ctx, c)
	if h.Part, err = s.Open(f, World{h.loop, &dir{Dir: d}, h.transport.Set}); err != nil {
		stop()
		return program.Opened{}, errors.Join(fmt.Errorf("-dir %s: %w", d, err), listener.Close())
	}
	for id, address := range f.Peers { // the flag is newer than what the node found on its disk
		h.transport.Set(id, address)
	}
	go h.transport.Serve(listener)
	log.Info("opened", "node", f.ID, "dir", d, "found", h.Node.Log.Found, "peers", listener.Addr())
	h.store = &api.Store{Loop: h.loop, ClientURL: func(id node.ID) string { return h.transport.Peer(id).URL }, Levels: s.Levels}
	if h.Failover != nil {
		logForce(log, h.Part, f.forceNew)
		h.watch = &watch{Part: h.Part, log: log}
		h.Node.Modules = append(h.Node.Modules, h.watch)
		h.store.Leaderless = h.watch.silent.Load
	}
	over, end := context.WithCancel(context.Background())
	go func() {
		h.failed = h.loop.Run(ctx, h.Node, h.send)
		close(h.ended)
		end()
	}()
	if f.WithParent {
		go h.follow(os.Stdin, end)
	}
	return program.Opened{
		Store: h.store, Status: h.status, Wrap: h.wrap, Ended: over.Done(), Leave: h.leave,
		Greeting: fmt.Sprintf("This is %v; its data is in %s: %v.", f.ID, d, h.Node.Log.Found),
		Close: func() error {
			stop()
			<-h.ended
			return errors.Join(h.failed, listener.Close(), h.Node.Close())
		},
	}, nil
}

// do calls f in a turn of the node and returns f's error once its writes are safe on disk.
func (h *host) do(ctx context.Context, f func() error) error { return Do(ctx, h.loop, h.Node, f) }

// Do calls f in a turn of n and returns f's error once its writes are safe on disk.
func Do(ctx context.Context, l *node.Loop, n *node.Node, f func() error) error {
	err, lost := node.Ask(ctx, l, func(reply func(error)) any {
		return func() {
			err := f()
			n.Out.Replies = append(n.Out.Replies, func() { reply(err) })
		}
	})
	return errors.Join(lost, err)
}

// follow obeys the parent process. Each line names the nodes that this node is cut off from, such
// as "n2, n3". When the input ends, the parent has ended, and follow calls end.
func (h *host) follow(parent io.Reader, end func()) {
	for lines := bufio.NewScanner(parent); lines.Scan(); {
		h.cut.Store(" " + lines.Text() + ",")
	}
	end()
}

// reaches reports whether the link between this node and id is intact.
func (h *host) reaches(id node.ID) bool {
	cut, _ := h.cut.Load().(string)
	return !strings.Contains(cut, " "+id.String()+",")
}

// leave hands over the lead, if another node can take it, before this node ends.
func (h *host) leave() {
	if h.Failover == nil {
		return
	}
	done := make(chan struct{})
	h.do(context.Background(), func() error {
		h.Failover.Succession.Retire(sync.OnceFunc(func() { close(done) }))
		return nil
	})
	select {
	case <-done:
	case <-h.ended:
	case <-time.After(2 * time.Second):
	}
}

func (h *host) wrap(inner http.Handler) http.Handler {
	inner = h.admin(h.store.Wrap(inner))
	if h.Failover == nil {
		return inner
	}
	return pipeline.Handler(inner)
}

// dir is a directory that knows how much space is left; see node.Replica.Full.
type dir struct {
	*disk.Dir
	free  int64
	asked time.Time
}

// Free returns roughly how many bytes can still be written. If the system does not say, it assumes
// that there is space.
func (d *dir) Free() int64 {
	var s unix.Statfs_t
	var limit unix.Rlimit
	if time.Since(d.asked) > 10*time.Millisecond { // asking in every turn costs 1 % of the CPU time
		if d.asked, d.free = time.Now(), 1<<62; unix.Statfs(d.String(), &s) == nil && unix.Getrlimit(unix.RLIMIT_FSIZE, &limit) == nil {
			d.free = int64(min(s.Bavail*uint64(s.Bsize), uint64(limit.Cur), 1<<62)) //nolint:unconvert // the types differ between systems
		}
	}
	return d.free
}
