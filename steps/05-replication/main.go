// Command 05-replication starts three nodes and a shell to talk to them, or one node that serves.
package main

import (
	"flag"
	"os"

	"zeyrho/harness/lab"
	"zeyrho/harness/lab/host"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/05-replication/store"
)

const usage = `usage: go run ./steps/05-replication [flags]

A key-value store on several disks: one node leads, the others copy its log.
Without -serve or -connect, it starts three nodes on this machine and a shell
that talks to them and can kill, pause and promote them. They keep their data
in -dir, so it is still there next time.

To run one node in one terminal and a shell in another:

  go run ./steps/05-replication -serve -new
  go run ./steps/05-replication -connect http://127.0.0.1:7005

flags:
`

func main() {
	step := host.Step{
		Name:    "05-replication",
		Usage:   usage,
		Cluster: lab.Config{Port: 7005},
		Segment: 64 << 20,
		Flags:   func(fs *flag.FlagSet, f *host.Flags) { f.RegisterAcks(fs) },
		Open:    open,
	}
	os.Exit(step.Program().Run(os.Args[1:]))
}

// open opens the node that the flags describe.
func open(f *host.Flags, w host.World) (host.Part, error) {
	n, err := store.Open(store.Config{
		Self:        f.ID,
		SegmentSize: f.Segment,
		Replication: replication.Config{Peers: f.Others(), New: f.Settings(), Acks: f.Acks},
	}, w, w.Disk)
	if err != nil {
		return host.Part{}, err
	}
	return host.Part{Node: &n.Node, Replication: n.Replication}, nil
}
