package gateway

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"
	"unicode/utf8"

	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/feature"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/limits"
	"zeyrho/harness/rig/memdisk"
	"zeyrho/harness/util/slicesx"
	"zeyrho/steps/03-server/client"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/05-replication/route"
	"zeyrho/steps/08-transactions/shards/partition"
	"zeyrho/steps/08-transactions/wire"
)

// Deployment is one or more groups of nodes, the network between them, and the record of a run.
type Deployment struct {
	Recorder *history.Recorder
	Rand     *rand.Rand       // any goroutine may use it
	Groups   partition.Groups // set by Open
	Spare    partition.Group  // set by Open if the settings ask for it; it is not in Groups

	all      partition.Groups // Groups, and Spare if it runs; only the spare group has this as its map
	column   string
	limits   limits.Values
	settings Settings
	network  *network
	gateway  *gateway
	hosts    []*host
	tasks    sync.WaitGroup // the goroutines of the hosts
}

// Settings describe a store.
type Settings struct {
	Borders  []string // the first key of every group but the first, in order
	Nodes    int      // nodes in each group
	Sessions int      // how many sessions a group remembers
	Room     int      // see node.Loop
	Spare    bool     // whether a further group runs, which has no keys until a move gives it some
}

func newDeployment(h history.Header) *Deployment {
	w := &Deployment{Recorder: history.NewRecorderBy(h, newClock()), Rand: rand.New(&dice{source: rand.NewPCG(h.Seed, 1)}), column: h.Column}
	w.network = &network{listeners: map[string]*listener{}}
	w.gateway = newGateway(w, h.Seed)
	return w
}

// Open starts the nodes of a new store and gives them time to meet. Nothing goes wrong before
// Disturb.
func (w *Deployment) Open(s Settings) {
	w.settings = s
	for i, from := range append([]string{""}, s.Borders...) {
		w.all = append(w.all, partition.Group{Name: string(rune('a' + i)), From: from})
	}
	if s.Spare {
		w.all = append(w.all, partition.Group{Name: "spare", From: string(utf8.MaxRune)})
	}

	for i, g := range w.all {
		w.all[i].At = w.addGroup(g.Name)
	}
	w.Groups = w.all[:1+len(s.Borders)]
	if s.Spare {
		w.Spare = w.all[len(w.all)-1]
	}
	w.startAll()
}

func (w *Deployment) startAll() {
	for _, h := range w.hosts {
		h.start(h.id == 1)
	}
	time.Sleep(2 * electionTimeout)
}

// addGroup adds the hosts of a group, and returns where clients reach them.
func (w *Deployment) addGroup(name string) string {
	var urls []string
	for n := range w.settings.Nodes {
		urls = append(urls, w.addHost(name, node.ID(n+1)).url())
	}
	if feature.ControlPlane.In(w.column) {
		w.addHost(name, plane)
	}
	return strings.Join(urls, ",")
}

func (w *Deployment) addHost(group string, id node.ID) *host {
	h := &host{deployment: w, group: group, id: id, disk: memdisk.New()}
	w.hosts = append(w.hosts, h)
	return h
}

// nodes returns the hosts that hold data, which a control plane does not.
func (w *Deployment) nodes() []*host {
	return slicesx.Filter(w.hosts, func(h *host) bool { return h.id != plane })
}

// nodesOf returns the nodes of a group.
func (w *Deployment) nodesOf(group string) []*host {
	return slicesx.Filter(w.nodes(), func(h *host) bool { return h.group == group })
}

// Client returns a client of the nodes at, URL[,URL...], that reads at level.
func (w *Deployment) Client(at string, level replication.Level, c client.Config) *client.Client {
	c.Dial = w.network.dialServer
	c.Wrap = wire.Wrap
	kvClient, err := route.Dial(at, level, c)
	if err != nil {
		panic(err) // the addresses are the deployment's own
	}
	return kvClient
}

// LeaderClient returns a client of step 08 that asks the leader among the nodes at.
func (w *Deployment) LeaderClient(at string, c client.Config) wire.Client {
	return wire.Client{Client: w.Client(at, replication.Leader, c)}
}

// GroupsClient returns a client of all groups.
func (w *Deployment) GroupsClient(c client.Config) *partition.Client {
	return w.dialGroups(w.Groups, c)
}

func (w *Deployment) dialGroups(all partition.Groups, c client.Config) *partition.Client {
	kvClient, _ := partition.NewClient(all, func(g partition.Group) (partition.Remote, error) { // only this function could fail
		return w.LeaderClient(g.At, c), nil
	})
	return kvClient
}

// HTTP returns a way to send requests by hand. It follows no redirects.
func (w *Deployment) HTTP() http.RoundTripper {
	return &http.Transport{DialContext: w.network.dial, DisableKeepAlives: true, DisableCompression: true}
}

// Disturb calls work in n goroutines while requests meet with faults. It returns when they are
// done, every fault is over and no request is on its way.
func (w *Deployment) Disturb(n int, work func(i int)) {
	w.Recorder.Phase("faults")
	w.gateway.stormy.Store(true)
	var users sync.WaitGroup
	for i := range n {
		users.Go(func() { w.guard(fmt.Sprint("client ", i), func() { work(i) }) })
	}
	users.Wait()
	w.gateway.stormy.Store(false)
	for w.gateway.busy.Load() > 0 {
		time.Sleep(100 * time.Millisecond)
	}
}

// CalmDown begins the phase in which every request must be answered. First it leaves time for an
// election, and for a transport to find that a connection has died.
func (w *Deployment) CalmDown() {
	time.Sleep(2 * electionTimeout)
	if hasLinks := len(w.hosts) > len(w.all); hasLinks {
		time.Sleep(6 * electionTimeout)
	}
	w.Recorder.Phase(check.Quiet)
}

// Expect records whether something was as promised. check.Witness judges it.
func (w *Deployment) Expect(checker string, ok bool, format string, args ...any) {
	e := history.Event{Kind: history.Seen, Node: checker, Text: fmt.Sprintf(format, args...)}
	if !ok {
		e.Kind = history.Broken
	}
	w.Recorder.Event(e)
}

// isBroken reports whether a broken guarantee or a crash has been recorded.
func (w *Deployment) isBroken() bool {
	return slices.ContainsFunc(w.Recorder.History().Events, func(e history.Event) bool { return e.Kind == history.Broken || e.Kind == history.Crash })
}

// upTo draws a time that is greater than 0 and at most d.
func (w *Deployment) upTo(d time.Duration) time.Duration {
	return 1 + time.Duration(w.Rand.Int64N(int64(d)))
}

// close ends every goroutine: a bubble cannot be left before that.
func (w *Deployment) close() {
	for _, h := range w.hosts {
		h.current().kill()
	}
	w.tasks.Wait()
	time.Sleep(time.Hour) // all timeouts pass
}
