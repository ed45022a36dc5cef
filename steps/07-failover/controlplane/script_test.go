package controlplane_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"zeyrho/harness/lab/script"
	"zeyrho/harness/lab/script/scripttest"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/07-failover/controlplane"
	"zeyrho/steps/07-failover/store"
)

// The scripts in testdata are conversations between servers, as in steps 05 and 06, with the verbs
// of script.Line. The last node is the control plane. "cluster" takes mode=, a controlplane.Stage.
// "promote n1" makes n1 hand over. There is one more verb:
//
//	wait        time passes and messages arrive until the plane names another leader
func TestConversations(t *testing.T) {
	scripttest.Run(t, "testdata", func(d script.Line) *script.World {
		c := controlplane.Config{Stage: controlplane.Stage(d.Value("mode"))}
		return newCluster(d.Nodes(), c).World
	})
}

const usage = `
cluster [nodes=NODES] [mode=any|longest|leases] [cold]
promote NODE
wait
`

// cluster is a world of this step's servers and the plane, which comes last.
type cluster struct {
	*script.World
	config controlplane.Config
	nodes  map[node.ID]*store.Node
	plane  *script.Member
}

func newCluster(servers int, c controlplane.Config) *cluster {
	c.ID = node.ID(servers + 1)
	w := &cluster{config: c, nodes: map[node.ID]*store.Node{}}
	w.World = script.New(servers+1, script.Recipe{Usage: usage, Open: w.open, Status: w.status, Verbs: map[string]func(script.Line, *script.Member) error{"wait": w.wait}})
	w.plane = w.Members[servers]
	return w
}

func (w *cluster) open(m *script.Member, first bool) (*script.Node, error) {
	if m == w.plane {
		p, err := store.OpenPlane(w.config, m, m.Disk)
		return &script.Node{Node: p}, err
	}
	c := store.Config{Self: m.ID, Peers: m.Others(), Failover: store.ByControlPlane, Plane: w.config}
	if c.Peers = c.Peers[:len(c.Peers)-1]; first {
		c.New = &machine.Settings{Sessions: 10}
	}
	n, err := store.Open(c, m, m.Disk)
	if err != nil {
		return nil, err
	}
	w.nodes[m.ID] = n
	return &script.Node{Node: &n.Node, Replication: n.Catchup.Replication, Promote: func() error { return n.Agent.Transfer() }}, nil
}

func (w *cluster) status(m *script.Member) string {
	if m == w.plane {
		return fmt.Sprintf("%v is the control plane, in term %v", m.ID, m.Epoch)
	}
	var voters []string
	for _, v := range w.nodes[m.ID].Members.Voters() {
		voters = append(voters, v.ID.String())
	}
	return "voters " + strings.Join(voters, ", ")
}

// wait implements the verb "wait". It shows only the last message and its effects.
func (w *cluster) wait(script.Line, *script.Member) error {
	before, began := w.plane.Epoch, w.Now
	for range 100 {
		w.Pass(50 * time.Millisecond)
		for len(w.InFlight) > 0 {
			m := w.InFlight[0]
			w.InFlight = w.InFlight[1:]
			w.Text.Reset()
			w.Say("(%v pass)", (w.Now - began).Round(time.Millisecond))
			w.Arrive(m)
			if w.plane.Epoch != before {
				return nil
			}
		}
	}
	return errors.New("the plane names nobody")
}
