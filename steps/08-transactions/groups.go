package main

import (
	"flag"
	"fmt"

	"zeyrho/harness/lab"
	"zeyrho/harness/lab/route"
	"zeyrho/steps/03-server/client"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/08-transactions/partition"
	"zeyrho/steps/08-transactions/wire"
)

// groupFlags holds the flags -group and -groups. Without them there is only one group.
type groupFlags struct {
	self string           // the name of the group that these nodes belong to
	file string           // the file that holds the map of partitions
	all  partition.Groups // the map, once it has been read; nil if there is only one group
}

func (g *groupFlags) define(fs *flag.FlagSet) {
	fs.StringVar(&g.self, "group", "", "the nodes form group `NAME`, one of several, and hold only its keys")
	fs.StringVar(&g.file, "groups", "", "with -group: `FILE` says which keys each group has, and where it is (default: a and b, on this machine)")
}

// read reads the map of partitions and returns the group that these nodes belong to.
func (g *groupFlags) read() (partition.Group, error) {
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

// place puts the nodes of a group where the map says.
func (g *groupFlags) place(c *lab.Config) error {
	self, err := g.read()
	if err != nil {
		return err
	}
	if g.all == nil {
		return nil
	}

	_, err = fmt.Sscanf(self.At, "http://127.0.0.1:%d,", &c.Port)
	if err != nil {
		return fmt.Errorf("group %s is at %s, but nodes that start here must be at http://127.0.0.1:PORT, on consecutive ports", g.self, self.At)
	}
	c.Dir += "-" + g.self
	c.Known = true
	c.Load = self.From
	return nil
}

// dial returns a client of all groups.
func (g *groupFlags) dial(c client.Config) (*partition.Client, error) {
	if _, err := g.read(); err != nil {
		return nil, err
	}

	c.Wrap = wire.Wrap
	c.Dial = g.all.Dial
	return partition.NewClient(g.all, func(group partition.Group) (partition.Remote, error) {
		remote, err := route.Dial(group.At, replication.Leader, c)
		return wire.Client{Client: remote}, err
	})
}
