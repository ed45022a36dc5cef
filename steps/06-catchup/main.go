// Command 06-catchup starts three nodes and a shell to talk to them, or one node that serves.
package main

import (
	"errors"
	"flag"
	"os"

	"zeyrho/harness/lab"
	"zeyrho/harness/lab/host"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/06-catchup/catchup"
	"zeyrho/steps/06-catchup/store"
)

const usage = `usage: go run ./steps/06-catchup [flags]

The store of step 05, but its log does not grow for ever, and a node can join
while it runs. Without -serve or -connect, it starts three nodes on this machine
and a shell that talks to them, can kill them, and can add a fourth ("add").
They keep their data in -dir, so it is still there next time.

flags:
`

func main() {
	var c catchup.Config
	step := host.Step{
		Name:    "06-catchup",
		Usage:   usage,
		Cluster: lab.Config{Port: 7006, Level: lab.Adds},
		Segment: 4 << 20,
		Flags: func(fs *flag.FlagSet, f *host.Flags) {
			f.RegisterAcks(fs)
			host.SnapshotFlags(fs, &c)
			fs.BoolVar(&c.Join, "join", false, "join an existing cluster as a learner")
		},
		Open: func(f *host.Flags, w host.World) (host.Part, error) { return open(f, c, w) },
	}
	os.Exit(step.Program().Run(os.Args[1:]))
}

// open opens the node that the flags describe.
func open(f *host.Flags, c catchup.Config, w host.World) (host.Part, error) {
	if f.New && c.Join {
		return host.Part{}, errors.New("-new and -join: a node either begins a history or joins one")
	}

	c.Table = w.Table
	n, err := store.Open(store.Config{
		Self:        f.ID,
		SegmentSize: f.Segment,
		Catchup:     c,
		Replication: replication.Config{Peers: f.Others(), New: f.Settings(), Acks: f.Acks},
	}, w, w.Disk)
	if err != nil {
		return host.Part{}, err
	}
	return host.Part{Node: &n.Node, Replication: n.Catchup.Replication, Catchup: n.Catchup}, nil
}
