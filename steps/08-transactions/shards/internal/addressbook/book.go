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

// Book is an address book of each group's nodes. It starts with the addresses in the shard map, and learns the
// rest by polling the nodes: see ask.go. It accepts the addresses that any node reports. But when a group's leader
// answers, the leader's list of members replaces all the addresses learnt for that group. Addresses are never
// taken from a redirect.
//
// A node saves the learnt addresses in its group's log: see remember.go. A Book is safe for concurrent use.
type Book struct {
	connect Dialer
	direct  *http.Transport // sends the GET /addresses polls; uses no proxy and follows no redirect

	user          string   // the ID of the operating-system user who runs this program; if "", this node serves every user's requests
	onlyOwn       bool     // whether our requests carry a user ID and a store ID, so that other users' nodes refuse them
	followedNodes []string // the nodes that the user explicitly asked to connect to, which might be run by another user: see FollowUser

	warn    func(string)  // logs a warning that a group runs another release of this program (see OnOtherRelease); may be nil
	history func() string // returns the ID of the node's latest restore from a backup; "" if there was none

	polling  chan struct{} // a semaphore, held while the nodes are being polled
	lastPoll time.Time     // when the nodes were last polled; guarded by the semaphore b.polling

	mu         sync.Mutex
	configured addresses         // addresses from the shard map; never dropped
	learnt     addresses         // addresses that the nodes have reported
	alive      map[string]string // for each group, the address of a node that answered the last poll, preferably the leader
	states     []rebalance.State // the sharding state that each group reported in the last poll
	self       url.Values        // this node's store ID, group name and group addresses, sent with each poll; nil in a client
	added      bool              // whether addresses were added since the last poll

	cluster    string          // the protocol version and cluster name that our requests carry; "?" until known
	ownAddress string          // the address of the node that owns this book; "" in a client
	foreign    map[string]bool // the addresses whose last response came from another cluster or user
	warned     time.Time       // when this book last warned that a group is running a different release of this program

	sawRestore bool // whether any response has come from a group that was restored from a backup: see historyHeader

	store        string            // the ID of this program's store, in the form id=ID that requests carry; "" until known
	followedUser string            // if another user turns out to run the nodes in followedNodes, that user's ID; otherwise ""
	otherUsers   map[string]string // maps an address to the ID of the user who runs that node, if the node refused our last request because we named a different user
}

// addresses maps a group's name to its nodes, each in the canonical form that Address returns.
type addresses map[string][]string

// add adds the addresses of nodes to a group's list. It skips duplicates, and addresses that are not HOST:PORT.
func (a addresses) add(group string, nodes ...string) {
	for _, at := range nodes {
		address, err := Address("http://" + at)
		if err == nil && !slices.Contains(a[group], address) {
			a[group] = append(a[group], address)
		}
	}
}

// merge copies all the addresses of the given map into a, group by group.
func (a addresses) merge(other addresses) {
	for group, nodes := range other {
		a.add(group, nodes...)
	}
}

// New returns an empty book.
func New() *Book {
	b := &Book{polling: make(chan struct{}, 1), configured: addresses{}, learnt: addresses{}, cluster: anyCluster, foreign: map[string]bool{}}
	b.otherUsers = map[string]string{}
	b.history = func() string { return "" }
	b.UseDialer(new(net.Dialer).DialContext)
	return b
}

// Enter adds a group's configured addresses, URL[,URL...]. If the group's name is "", they are seed nodes: the book
// polls them, but does not know which group they belong to.
func (b *Book) Enter(group, urls string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, at := range saved.List(urls) {
		if address, err := Address(at); err == nil && !slices.Contains(b.configured[group], address) {
			b.configured.add(group, address)
			b.added = true
		}
	}
}

// takeAdded reports whether addresses were added since it was last called, and resets that flag.
func (b *Book) takeAdded() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	added := b.added
	b.added = false
	return added
}

// known returns a copy of all the addresses in the book.
func (b *Book) known() addresses {
	b.mu.Lock()
	defer b.mu.Unlock()
	all := addresses{}
	all.merge(b.learnt)
	all.merge(b.configured)
	return all
}

// learn updates the book from the reports of one poll.
func (b *Book) learn(reports []report) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.alive = map[string]string{}
	for _, r := range reports {
		b.learnt.merge(r.At)
		b.alive[r.Group] = r.from
	}

	// Collect the members that the leaders list. A group can have two such lists, because a deposed leader and its
	// successor can both claim to lead. In that case, keep the addresses from both.
	fromLeaders := addresses{}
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
