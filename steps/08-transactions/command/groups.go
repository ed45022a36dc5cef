package command

import (
	"errors"
	"flag"
	"fmt"
	"net/netip"

	"zeyrho/harness/lab"
	"zeyrho/steps/04-journal/disk"
	"zeyrho/steps/05-replication/host"
	"zeyrho/steps/05-replication/node"
	failover "zeyrho/steps/07-failover/store"
	"zeyrho/steps/08-transactions/shards"
	"zeyrho/steps/08-transactions/shards/partition"
	"zeyrho/steps/support/saved"
)

// groupFlags holds the flags -group and -groups, and what the program builds from them. Without those flags, the
// store is not sharded: it has only one group of nodes.
type groupFlags struct {
	self  string           // the flag -group: the name of the group that this program's nodes belong to
	file  string           // the file that holds the shard map
	flags *flag.FlagSet    // all of the program's flags; used to find out which ones the user gave
	host  *host.Flags      // the node's ID and addresses
	level flag.Value       // the flag -read: the consistency level of reads
	all   partition.Groups // the shard map, once it has been read; nil if there is only one group
	book  *partition.Book  // the current addresses of all groups' nodes; set by dial
	node  *failover.Node   // the node that this process serves; nil in a shell and in the control plane

	serves bool // whether this process is a server, not a shell

	forceCopy bool // the flag -force-copy: start even on a backup of a node that was not stopped cleanly
	// restored is the node's disk if the node may have lost log entries, as after a restore from a backup.
	// That disk then holds the marker file restoredFile. Otherwise restored is nil.
	restored disk.Disk
}

func (g *groupFlags) define(fs *flag.FlagSet, f *host.Flags) {
	g.flags, g.host = fs, f
	g.level = fs.Lookup("read").Value
	fs.StringVar(&g.self, "group", "", "the nodes form group `NAME`, one of several, and hold only its keys")
	fs.StringVar(&g.file, "groups", "", "with -group: `FILE` says which keys each group has, and where it is (default: a and b, on this machine)")
	fs.BoolVar(&g.forceCopy, "force-copy", false, forceCopyUsage)
}

// readShardMap reads the shard map file, and returns the entry of the group that the flag -group names.
func (g *groupFlags) readShardMap() (partition.Group, error) {
	if g.self == "" && g.file == "" {
		return partition.Group{}, nil
	}

	all, err := partition.ReadGroups(g.file)
	if err != nil {
		return partition.Group{}, err
	}
	g.all = all
	return all.Named(g.self)
}

// urls returns the address of every node in the shard map.
func (g *groupFlags) urls() (urls []string) {
	for _, group := range g.all {
		urls = append(urls, saved.List(group.At)...)
	}
	return urls
}

// configureCluster sets up the local cluster that the shell starts for -group. It gives the cluster a directory
// of its own. From the shard map it takes the nodes' ports, and the prefix of the keys that the shell command
// "load" writes.
func (g *groupFlags) configureCluster(c *lab.Config) error {
	self, err := g.readShardMap()
	if err != nil {
		return err
	}
	if g.all == nil {
		return nil
	}

	c.Port, err = firstPort(self)
	if err != nil {
		return err
	}
	c.Dir += "-" + g.self
	c.Known = true
	c.Load = self.From
	return nil
}

// firstPort returns the port of a group's first node. It fails unless all the group's nodes are on
// 127.0.0.1, on consecutive ports.
func firstPort(g partition.Group) (int, error) {
	first := 0
	for i, at := range saved.List(g.At) {
		address, err := partition.Address(at)
		if err != nil {
			return 0, err
		}
		place, err := netip.ParseAddrPort(address)
		if i == 0 {
			first = int(place.Port())
		}
		if err != nil || address != fmt.Sprint("127.0.0.1:", first+i) {
			return 0, fmt.Errorf(`group %q: "at" has %s, but nodes that start here must be at http://127.0.0.1:PORT, on consecutive ports; start any others one by one, with -serve`, g.Name, at)
		}
	}
	return first, nil
}

// open opens the node that this process serves.
func (g *groupFlags) open(c failover.Config, env node.Env, d disk.Disk) (*failover.Node, error) {
	n, err := shards.Open(c, env, d)
	if err != nil {
		return nil, err
	}
	if err := g.checkName(n); err != nil {
		return nil, errors.Join(err, n.Close())
	}
	g.node = n
	return n, nil
}

// checkName returns an error if n has the data of a different group from the one that -group names.
//
// A node of a group can be started without -group, because that does no harm. The node then cannot reach the
// other groups. But its log still says which keys it serves, and the node refuses a scan beyond those keys.
func (g *groupFlags) checkName(n *failover.Node) error {
	if g.self == "" {
		return nil
	}
	name, err := shards.GroupOf(n)
	if err == nil && name != "" && name != g.self {
		return fmt.Errorf("it has the data of group %q, not of group %q: start it with -group %[1]s, or choose another -dir", name, g.self)
	}
	return err
}
