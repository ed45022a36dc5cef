// Package host runs a node of steps 05 to 08 as a process: a directory, a port for its peers,
// what is served to clients beside the store, and flags that say who it is and where the others
// are. Nobody need read it who wants to understand the steps.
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
	Replication *replication.Replication // nil: it is the control plane
	Catchup     *catchup.Catchup         // from step 06 on
	Failover    *store.Node              // from step 07 on
}

// World is what a node finds around it.
type World struct {
	node.Env
	Disk  disk.Disk
	Table func(node.ID, string) // is told where members hear others
}

// host is a node with everything around it.
type host struct {
	Part
	flags     *Flags
	loop      *node.Loop
	transport *transport.Transport
	store     *api.Store
	transfers map[node.ID]transfer // by the node that is sent one; 0: this one is
	ended     chan struct{}
	failed    error
	cut       atomic.Value // what links says
}

// little is so little data that a node may let garbage grow to four times as much, and not just to as
// much, before Go collects it.
const little = 8 << 20

// paceGarbage sets how much garbage there may be until the next collection, in percent of what is in use,
// unless that is as before. It is called again after each collection. Go collects garbage when the heap has doubled. While a node has little data, that is hundreds
// of times a second, and a leader with many clients spends a quarter of its time on it. So the heap of
// a node of steps 05 to 08 may grow fivefold, which costs up to 30 MiB of memory, until it holds 8 MiB
// that are in use. With more, all is as usual. debug.SetMemoryLimit would not do: a node with more data
// than that allows would do little but collect.
func paceGarbage(before int) {
	percent, live := 100, []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	if metrics.Read(live); live[0].Value.Uint64() < little {
		percent = 400
	}
	if percent != before { // because it stops the world
		debug.SetGCPercent(percent)
	}
	runtime.AddCleanup(new(*byte), paceGarbage, percent)
}

// directory opens the directory of a node, and says what there is to know about it.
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

// open opens the node of a step, and everything around it. What is served to clients is in the
// Opened; the peers' port is served already.
func (s Step) open(f *Flags, log *slog.Logger) (program.Opened, error) {
	paceGarbage(0)
	d, err := s.directory(f, log)
	if err != nil {
		return program.Opened{}, err
	}
	listener, err := net.Listen("tcp", f.PeerListen)
	if err != nil {
		return program.Opened{}, fmt.Errorf("-peer-listen %s: it must be a HOST:PORT of this machine that is free; tell the others with their -peers: %w", f.PeerListen, err)
	}
	ctx, stop := context.WithCancel(context.Background())
	h := &host{flags: f, loop: node.NewLoop(), transfers: map[node.ID]transfer{}, ended: make(chan struct{})}
	h.loop.Room, h.loop.Wait = f.QueueBytes, f.QueueWait
	c := transport.Config{
		Sender: transport.Sender{Cluster: f.Cluster, Self: f.ID, URL: f.Advertise}, Log: log,
		Kinds:   slices.Concat(replication.Kinds, catchup.Kinds, election.Kinds, reads.Kinds, controlplane.Kinds),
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
	for id, address := range f.Peers { // it is newer than what the node found on its disk
		h.transport.Set(id, address)
	}
	go h.transport.Serve(listener)
	log.Info("opened", "node", f.ID, "dir", d, "found", h.Node.Log.Found, "peers", listener.Addr())
	h.store = &api.Store{Loop: h.loop, ClientURL: func(id node.ID) string { return h.transport.Peer(id).URL }, Levels: s.Levels}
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

// do calls f in a turn of the node, and returns its error when what it wrote is safe.
func (h *host) do(ctx context.Context, f func() error) error { return Do(ctx, h.loop, h.Node, f) }

// Do does it for any node.
func Do(ctx context.Context, l *node.Loop, n *node.Node, f func() error) error {
	err, lost := node.Ask(ctx, l, func(reply func(error)) any {
		return func() {
			err := f()
			n.Out.Replies = append(n.Out.Replies, func() { reply(err) })
		}
	})
	return errors.Join(lost, err)
}

// follow does as the process says that has started this one. A line names the nodes that this one
// is cut off from, such as "n2, n3"; when there are no more lines, that process has ended.
func (h *host) follow(parent io.Reader, end func()) {
	for lines := bufio.NewScanner(parent); lines.Scan(); {
		h.cut.Store(" " + lines.Text() + ",")
	}
	end()
}

// reaches says whether this node is not cut off from another one.
func (h *host) reaches(id node.ID) bool {
	cut, _ := h.cut.Load().(string)
	return !strings.Contains(cut, " "+id.String()+",")
}

// leave lets another node lead, if there is one that could, before this one ends.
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

// dir is a directory that can say how much room there is: see node.Replica.Full.
type dir struct {
	*disk.Dir
	free  int64
	asked time.Time
}

// Free returns how many bytes can still be written, about. If nobody knows, there is room.
func (d *dir) Free() int64 {
	var s unix.Statfs_t
	var limit unix.Rlimit
	if time.Since(d.asked) > 10*time.Millisecond { // to ask in every turn costs a hundredth of the CPU time
		if d.asked, d.free = time.Now(), 1<<62; unix.Statfs(d.String(), &s) == nil && unix.Getrlimit(unix.RLIMIT_FSIZE, &limit) == nil {
			d.free = int64(min(s.Bavail*uint64(s.Bsize), uint64(limit.Cur), 1<<62)) //nolint:unconvert // they are other types on other systems
		}
	}
	return d.free
}
