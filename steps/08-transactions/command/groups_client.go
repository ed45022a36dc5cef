package command

import (
	"flag"
	"net/http"
	"os"
	"strconv"

	"zeyrho/harness/lab"
	"zeyrho/steps/03-server/client"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/05-replication/route"
	"zeyrho/steps/08-transactions/shards/partition"
	"zeyrho/steps/08-transactions/wire"
)

// connections is a client of all groups. It remembers the connection that it has opened to each group, so that
// Close can close them all.
type connections struct {
	*partition.Client
	dialled []*client.Client
}

// Close implements lab.Writer.
func (all *connections) Close() {
	for _, c := range all.dialled {
		c.Close()
	}
}

// connect returns a client of all groups. The client looks up nodes in the address book, and sends a
// request to a key's new group after the key has moved.
func (g *groupFlags) connect(level replication.Level, c client.Config) (all *connections, err error) {
	c.Dial = g.book.Dial
	c.Wrap = func(t http.RoundTripper) http.RoundTripper { return wire.Wrap(g.book.Wrap(t)) }
	all = new(connections)
	all.Client, err = partition.NewClient(g.all, func(group partition.Group) (partition.Remote, error) {
		remote, err := route.Follow(group.At, g.book.Nodes(group), level, c)
		if err == nil {
			all.dialled = append(all.dialled, remote)
		}
		return wire.Client{Client: remote}, err
	})
	if err == nil {
		all.OnNewGroup = func(group partition.Group) { g.book.Enter(group.Name, group.At) }
	}
	return all, err
}

// dial reads the shard map, creates the address book of all groups' nodes, and returns a client of all groups.
func (g *groupFlags) dial(level replication.Level, c client.Config) (*partition.Client, error) {
	if _, err := g.readShardMap(); err != nil {
		return nil, err
	}
	g.book = partition.NewBook(g.all)
	g.identify(os.Getuid())
	all, err := g.connect(level, c)
	return all.Client, err
}

// identify tells the address book which cluster and which user this process belongs to. Requests carry
// both, so that the nodes of another store can refuse them.
func (g *groupFlags) identify(uid int) {
	given := map[string]bool{}
	g.flags.Visit(func(f *flag.Flag) { given[f.Name] = true })
	if given["cluster"] { // without the flag, a shell takes the cluster's name from the first node that answers
		g.book.Identify(g.host.Cluster, "")
	}

	// A node that was started by hand with -serve sends no operating-system user ID. Its peers may run on other
	// machines, where the same user can have a different ID.
	startedByHand := g.serves && !g.host.WithParent
	if !startedByHand {
		g.book.IdentifyUser(strconv.Itoa(uid), !given["cluster"])
	}
	if given["connect"] {
		g.book.FollowUser(g.flags.Lookup("connect").Value.String())
	}
}

// dialWriter returns the client with which the shell's command "load" writes. The caller must call g.dial first.
func (g *groupFlags) dialWriter(address string, c client.Config) (lab.Writer, error) {
	if g.all == nil {
		return route.Dial(address, replication.Leader, c)
	}
	return g.connect(replication.Leader, c)
}
