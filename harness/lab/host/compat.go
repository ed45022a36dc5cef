// Package host only forwards to the package host of each step from 05 on, which makes a node a server.
package host

import (
	"context"
	"flag"

	"zeyrho/harness/lab"
	"zeyrho/steps/03-server/client"
	"zeyrho/steps/03-server/program"
	"zeyrho/steps/04-journal/disk"
	host05 "zeyrho/steps/05-replication/host"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
	store05 "zeyrho/steps/05-replication/store"
	"zeyrho/steps/06-catchup/catchup"
	host06 "zeyrho/steps/06-catchup/host"
	store06 "zeyrho/steps/06-catchup/store"
	host07 "zeyrho/steps/07-failover/host"
	"zeyrho/steps/07-failover/store"
	host08 "zeyrho/steps/08-transactions/host"
)

// Flags is [host05.Flags].
type Flags = host05.Flags

// World is [host05.World].
type World = host05.World

// Do is [host05.Do].
func Do(ctx context.Context, l *node.Loop, n *node.Node, f func() error) error {
	return host05.Do(ctx, l, n, f)
}

// SnapshotFlags is [host06.SnapshotFlags].
func SnapshotFlags(fs *flag.FlagSet, c *catchup.Config) { host06.SnapshotFlags(fs, c) }

// Part is the node that a step has opened.
type Part struct {
	Node        *node.Node
	Replication *replication.Replication // nil for the control plane
	Catchup     *catchup.Catchup         // nil before step 06
	Failover    *store.Node              // nil before step 07
}

// serve passes p to the step that has such nodes.
func (p Part) serve(h *host05.Host) {
	switch {
	case p.Failover != nil:
		host07.Serve(h, p.Failover)
	case p.Catchup != nil:
		host06.Serve(h, &store06.Node{Catchup: p.Catchup})
	case p.Replication != nil:
		host05.Serve(h, &store05.Node{Replication: p.Replication})
	default:
		host07.ServePlane(h, p.Node)
	}
	h.Node = p.Node
	h.AddStatus(host08.MapStatus(p.Node))
}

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

	options *host07.Options // nil unless Failover made the step
}

// Program returns the step's program, which runs either one serving node or a cluster with a shell.
func (s Step) Program() program.Program {
	step := host05.Step{
		Name:    s.Name,
		Usage:   s.Usage,
		Port:    s.Cluster.Port,
		Segment: s.Segment,
		Kinds:   host07.Kinds(),
		Levels:  s.Levels,
		Flags:   s.Flags,
		Open:    s.open,
	}
	p := step.Program()
	lab.Step{Config: s.Cluster, Parsed: s.Parsed, DialWriter: s.DialWriter}.Shell(&p)
	return p
}

func (s Step) open(h *host05.Host) error {
	part, err := s.Open(h.Flags, h.World)
	if err != nil {
		return err
	}
	part.serve(h)
	if s.options != nil && part.Failover != nil {
		s.options.LogForce(h.Log, part.Failover)
	}
	return nil
}

// Failover is [host07.Options.Step].
func Failover(name, usage string, port int, open func(store.Config, node.Env, disk.Disk) (*store.Node, error)) Step {
	options := &host07.Options{Recipe: open}
	step := options.Step(name, usage, port)
	return Step{
		Name:    name,
		Usage:   usage,
		Cluster: lab.Config{Port: port, Level: lab.Elects},
		Segment: step.Segment,
		Levels:  step.Levels,
		Flags:   step.Flags,
		Parsed:  func(c *lab.Config) error { return c.AddPlane(int(options.Plane())) },
		Open: func(f *Flags, w World) (Part, error) {
			if f.ID == options.Plane() {
				plane, err := options.OpenPlane(w)
				return Part{Node: plane}, err
			}
			n, err := options.OpenNode(f, w)
			if err != nil {
				return Part{}, err
			}
			return Part{Node: &n.Node, Replication: n.Catchup.Replication, Catchup: n.Catchup, Failover: n}, nil
		},
		options: options,
	}
}
