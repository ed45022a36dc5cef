//go:build !js

package addressbook

import (
	"maps"
	"net"
	"net/http"
	"net/url"
	"slices"
	"sync"
	"time"

	"zeyrho/steps/08-transactions/shards/rebalance"
	"zeyrho/steps/support/saved"
)

// Book knows where the nodes of each group are. It starts from the map and learns the rest from the nodes:
// see ask.go. A group's leader has the last word on its own members. Until a leader has been heard, the word
// of any node will do. Nothing else adds an address, not even a redirect.
//
// A node keeps what it has learnt in its log: see remember.go. A Book is safe for concurrent use.
type Book struct {
	connect Dialer
	direct  *http.Transport // carries the requests for reports; uses no proxy and follows no redirect

	user    string   // see IdentifyUser; "" if a node serves every user
	onlyOwn bool     // whether requests name a user
	chosen  []string // see FollowUser

	warn    func(string)  // see OnOtherRelease; may be nil
	history func() string // see IdentifyHistory

	asking chan struct{} // holds a token while the nodes are being asked
	asked  time.Time     // when they were last asked; guarded by that token

	mu     sync.Mutex
	given  addresses         // addresses from the map; never dropped
	learnt addresses         // addresses from the nodes
	alive  map[string]string // for each group, a node that answered last time; the leader if it did
	states []rebalance.State // what the nodes said about their groups then
	self   url.Values        // see introduceAs; nil in a client
	grown  bool              // whether addresses were added since the nodes were last asked

	cluster string          // see clusterHeader
	home    string          // the address of the node that keeps the book; "" in a client
	foreign map[string]bool // see Foreign
	warned  time.Time       // when warn was last called

	heardOfRestore bool // whether an answer has had a historyHeader

	store      string            // see storeHeader
	followed   string            // the user who runs the chosen nodes; "" until one has said that it is another
	otherUsers map[string]string // for each address, the userHeader of its last answer
}

// addresses lists the nodes of each group, as Address spells them.
type addresses map[string][]string

// add adds nodes to a group, except those that it has already and those that are not HOST:PORT.
func (a addresses) add(group string, nodes ...string) {
	for _, at := range nodes {
		address, err := Address("http://" + at)
		if err == nil && !slices.Contains(a[group], address) {
			a[group] = append(a[group], address)
		}
	}
}

// merge adds all the nodes in other.
func (a addresses) merge(other addresses) {
	for group, nodes := range other {
		a.add(group, nodes...)
	}
}

// New returns an empty book.
func New() *Book {
	b := &Book{asking: make(chan struct{}, 1), given: addresses{}, learnt: addresses{}, cluster: anyCluster, foreign: map[string]bool{}}
	b.otherUsers = map[string]string{}
	b.history = func() string { return "" }
	b.UseDialer(new(net.Dialer).DialContext)
	return b
}

// Enter adds the addresses that a map gives for a group, URL[,URL...]. If the group is "", they are
// only nodes to ask.
func (b *Book) Enter(group, urls string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, at := range saved.List(urls) {
		if address, err := Address(at); err == nil && !slices.Contains(b.given[group], address) {
			b.given.add(group, address)
			b.grown = true
		}
	}
}

// hasGrown reports whether addresses were added since its last call.
func (b *Book) hasGrown() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	grown := b.grown
	b.grown = false
	return grown
}

// known returns a copy of all the addresses in the book.
func (b *Book) known() addresses {
	b.mu.Lock()
	defer b.mu.Unlock()
	all := addresses{}
	all.merge(b.learnt)
	all.merge(b.given)
	return all
}

// learn enters what the nodes have reported.
func (b *Book) learn(reports []report) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.alive = map[string]string{}
	for _, r := range reports {
		b.learnt.merge(r.At)
		b.alive[r.Group] = r.from
	}

	fromLeaders := addresses{} // an old leader may not know yet that it has a successor
	for _, r := range reports {
		if r.Leads {
			fromLeaders.add(r.Group, r.from)
			fromLeaders.add(r.Group, r.members()...)
			b.alive[r.Group] = r.from
		}
	}
	maps.Copy(b.learnt, fromLeaders)

	b.states = nil
	for _, r := range reports {
		_, leaderAnswered := fromLeaders[r.Group]
		if (r.Leads || !leaderAnswered) && len(r.State.ShardMap.Groups) > 0 {
			b.states = append(b.states, r.State)
		}
	}
}
