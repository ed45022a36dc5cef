package host

import (
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"slices"
	"strconv"
	"strings"
	"time"

	"zeyrho/harness/lab"
	"zeyrho/harness/lab/route"
	"zeyrho/steps/03-server/client"
	"zeyrho/steps/03-server/program"
	"zeyrho/steps/04-journal/disk"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/06-catchup/catchup"
	"zeyrho/steps/07-failover/controlplane"
	"zeyrho/steps/07-failover/reads"
	"zeyrho/steps/07-failover/store"
)

// Step describes a step whose nodes this package runs.
type Step struct {
	Name    string // such as 05-replication
	Usage   string
	Cluster lab.Config
	Segment int64                       // default size of a journal file, in bytes
	Levels  []replication.Level         // read levels in addition to those that every step has
	Flags   func(*flag.FlagSet, *Flags) // adds the step's own flags
	Parsed  func(*lab.Config) error     // see lab.Step
	Open    func(*Flags, World) (Part, error)

	DialWriter func(address string, c client.Config) (lab.Writer, error) // see lab.Step
}

// Program returns the step's program, which runs either one serving node or a cluster with a shell.
func (s Step) Program() program.Program {
	f, level := new(Flags), replication.Leader
	var listen *flag.Flag
	p := program.Program{
		Name: s.Name, Usage: s.Usage, Listen: "127.0.0.1:" + strconv.Itoa(s.Cluster.Port), InFlight: 256, Beside: []string{"read"},
		Flags: func(fs *flag.FlagSet) {
			f.register(fs, s.Name, s.Segment)
			all := slices.Concat(replication.Levels, s.Levels)
			fs.Var(choice(&level, all...), "read", "in the shell, read at `LEVEL`: "+strings.ReplaceAll(strings.Trim(fmt.Sprint(all), "[]"), " ", ", "))
			s.Flags(fs, f)
			listen = fs.Lookup("listen")
		},
		Open: func(log *slog.Logger) (program.Opened, error) {
			if err := f.complete(listen.Value.String()); err != nil {
				return program.Opened{}, err
			}
			return s.open(f, log)
		},
	}
	lab.Step{
		Config: s.Cluster, Parsed: s.Parsed, DialWriter: s.DialWriter,
		Dial: func(address string, c client.Config) (*client.Client, error) { return route.Dial(address, level, c) },
	}.Shell(&p)
	return p
}

// replicas is how many nodes of a cluster hold the data.
const replicas = 3

// Failover returns a step whose nodes find their leader by themselves. It opens each node with
// open.
func Failover(name, usage string, port int, open func(store.Config, node.Env, disk.Disk) (*store.Node, error)) Step {
	c := store.Config{Failover: store.ByElection, Plane: controlplane.Config{Stage: controlplane.Leases, ID: replicas + 1}}
	return Step{
		Name: name, Usage: usage, Cluster: lab.Config{Port: port, Level: lab.Elects}, Segment: 4 << 20, Levels: []replication.Level{reads.Linearizable},
		Flags: func(fs *flag.FlagSet, f *Flags) {
			failoverFlags(fs, &c)
			forceFlag(fs, &f.forceNew)
		},
		Parsed: func(cluster *lab.Config) error {
			if c.Failover == store.ByControlPlane {
				cluster.Nodes = int(c.Plane.ID)
				cluster.Dir += "-controlplane"
				if c.Plane.ID <= replicas {
					return fmt.Errorf("-plane %d: nodes 1 to %d hold the data here; the control plane needs a higher number", c.Plane.ID, replicas)
				}
			}
			return nil
		},
		Open: func(f *Flags, w World) (Part, error) {
			c := c
			c.Self, c.SegmentSize, c.New, c.Peers, c.Catchup.Table, c.Plane.Timeout = f.ID, f.Segment, f.Settings(), f.Others(), w.Table, c.Timeout
			c.ForceNew = f.forceNew.clusterFor(f.ID)
			if c.Failover == store.ByControlPlane {
				if f.ID == c.Plane.ID {
					if c.ForceNew != "" {
						return Part{}, errors.New("-force-new-cluster is for a node with data, and this is the control plane")
					}
					n, err := store.OpenPlane(c.Plane, w, w.Disk)
					return Part{Node: n}, err
				}
				c.Peers = slices.DeleteFunc(c.Peers, func(id node.ID) bool { return id == c.Plane.ID })
			}
			n, err := open(c, w, w.Disk)
			if err != nil {
				return Part{}, err
			}
			return Part{Node: &n.Node, Replication: n.Catchup.Replication, Catchup: n.Catchup, Failover: n}, nil
		},
	}
}

// failoverFlags adds the flags that are new in step 07. They are the same for all nodes.
func failoverFlags(fs *flag.FlagSet, c *store.Config) {
	fs.Var(choice(&c.Failover, store.ByElection, store.ByControlPlane), "failover", "`WHO` chooses the next leader: election (the nodes themselves) or controlplane (a separate process)")
	fs.Var(choice(&c.Plane.Stage, controlplane.Any, controlplane.Longest, controlplane.Leases), "stage", "`HOW` the control plane chooses: any, longest or leases; the first two are wrong")
	fs.Var(idFlag(&c.Plane.ID), "plane", "node `N` is the control plane, which holds no data")
	program.Positive(fs, &c.Timeout, "election-timeout", 500*time.Millisecond, "look for another leader when ours has been silent for this much `TIME`, or up to twice that")
	fs.DurationVar(&c.Lease, "read-lease", 0, "once an elected leader has confirmed that it leads, it answers reads for this much `TIME` without asking again. That is safe if, in that time, two machines' clocks drift apart by less than -election-timeout minus this lease (default 0: it always asks)")
	SnapshotFlags(fs, &c.Catchup)
}

// SnapshotFlags adds the flags that say when snapshots are made.
func SnapshotFlags(fs *flag.FlagSet, c *catchup.Config) {
	program.Positive(fs, &c.Every, "snapshot-every", 8<<20, "make a snapshot after this many `BYTES` of log, or after the size of the last snapshot if that is more")
	fs.Uint64Var(&c.Keep, "keep", 1000, "keep `N` entries that the snapshot covers, for followers that are a little behind")
}
