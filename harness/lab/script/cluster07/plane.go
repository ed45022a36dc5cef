package cluster07

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"zeyrho/harness/lab/script"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/07-failover/controlplane"
	"zeyrho/steps/07-failover/store"
)

const planeUsage = `
cluster [nodes=NODES] [mode=any|longest|leases] [cold]
    start again with new servers, and one more node as their control plane
promote NODE [unsynced]
    it hands over
remove NODE ID [unsynced]
    an operator asks NODE to remove ID
wait
wait TIME
    time passes until the plane names another leader; with TIME, until that leads
wait until NODE sends NODE MESSAGE
    continue until it sends a new one, such as an AppendEntries; give up after some seconds
`

// planeCluster is a world of this step's servers and the plane, which comes last.
type planeCluster struct {
	*script.World
	config controlplane.Config
	nodes  map[node.ID]*store.Node
	plane  *script.Member
	quiet  bool // whether the plane's messages are left out, like heartbeats
}

// BeginWithPlane is Begin for servers whose leader is chosen by a control plane.
func BeginWithPlane(d script.Line) *script.World {
	servers := d.Nodes()
	w := &planeCluster{
		config: controlplane.Config{ID: node.ID(servers + 1), Mode: controlplane.Mode(d.Value("mode"))},
		nodes:  map[node.ID]*store.Node{},
	}
	w.World = script.New(servers+1, script.Recipe{
		Usage: planeUsage, Open: w.open, Status: w.status, Hide: w.hides,
		Verbs: map[string]func(script.Line, *script.Member) error{"wait": w.wait, "remove": changeMembers(w.nodes)},
	})
	w.plane = w.Members[servers]
	return w.World
}

func (w *planeCluster) hides(m node.Message) bool {
	return w.quiet && (m.From == w.plane.ID || m.To == w.plane.ID)
}

func (w *planeCluster) open(m *script.Member, first bool) (*script.Node, error) {
	if m == w.plane {
		p, err := controlplane.Open(w.config, m, m.Disk)
		return &script.Node{Node: p}, err
	}
	c := store.Config{Self: m.ID, Peers: m.Others(), NewElector: controlplane.Agents(w.config)}
	if c.Peers = c.Peers[:len(c.Peers)-1]; first {
		c.New = &machine.Settings{Sessions: 10}
	}
	n, err := store.Open(c, m, m.Disk)
	if err != nil {
		return nil, err
	}
	w.nodes[m.ID] = n
	return &script.Node{Node: &n.Node, Replication: n.Catchup.Replication, Guard: n.Guard, Promote: func() error { return n.Elector.Transfer() }}, nil
}

func (w *planeCluster) status(m *script.Member) string {
	if m == w.plane {
		return fmt.Sprintf("%v is the control plane, in term %v", m.ID, m.Term)
	}
	var voters []string
	for _, v := range w.nodes[m.ID].Members.Voters() {
		voters = append(voters, v.ID.String())
	}
	return "voters " + strings.Join(voters, ", ")
}

func (w *planeCluster) wait(s script.Line, _ *script.Member) error {
	if s.Word(1) == "" {
		return w.awaitOrder()
	}
	w.quiet = true
	defer func() { w.quiet = false }()
	return s.Wait()
}

// awaitOrder waits until the plane names another leader. A conversation shows only the last message and
// its effects.
func (w *planeCluster) awaitOrder() error {
	if w.plane.Node == nil {
		return errors.New("the control plane is down")
	}
	before, began := w.plane.Term, w.Now
	for range 100 {
		w.Pass(50 * time.Millisecond)
		for len(w.InFlight) > 0 {
			m := w.InFlight[0]
			w.InFlight = w.InFlight[1:]
			w.Text.Reset()
			w.Say("(%v pass)", (w.Now - began).Round(time.Millisecond))
			w.Arrive(m)
			if w.plane.Term != before {
				return nil
			}
		}
	}
	return errors.New("the control plane has not chosen a leader")
}
