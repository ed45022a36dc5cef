// Package cluster05 opens nodes of step 05 for a script, with a stopped clock.
package cluster05

import (
	"cmp"
	"errors"

	"zeyrho/harness/lab/script"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/05-replication/store"
)

// Usage gives the verbs that this step adds to script.Line's.
const Usage = `
cluster [nodes=NODES] [acks=ACKS] [batch=NUMBER] [cold]
    start again with new nodes, of which n1 leads; batch: bytes per message
`

var verbs = map[string]func(script.Line, *script.Member) error{"fence": fence}

// fence does to one node what "promote longest" does to all, so that a picture can show it before the promotion.
func fence(s script.Line, m *script.Member) error {
	if m == nil || len(s.Words) != 2 {
		return errors.New("fence takes one node, as in: fence n2")
	}
	return s.Begin(m, func() { m.Replication.ObserveTerm(m.Term.Next(m.ID)) })
}

// Begin returns the world that the verb "cluster" asks for.
func Begin(d script.Line) *script.World {
	return newWorld(d.Nodes(), d.Acks(), d.Number("batch"))
}

// New returns nodes that have not been started.
func New(nodes, acks int) *script.World { return newWorld(nodes, acks, 0) }

// newWorld is New with a Replication.Batch; 0 means the usual size.
func newWorld(nodes, acks, batch int) *script.World {
	return script.New(nodes, script.Recipe{Usage: Usage, Verbs: verbs, Open: func(m *script.Member, first bool) (*script.Node, error) {
		c := store.Config{Self: m.ID, Replication: replication.Config{Peers: m.Others(), Acks: acks}}
		if first {
			c.Replication.New = &machine.Settings{Sessions: 10}
		}
		n, err := store.Open(c, m, m.Disk)
		if err != nil {
			return nil, err
		}
		n.Replication.Batch = cmp.Or(batch, n.Replication.Batch)
		return &script.Node{Node: &n.Node, Replication: n.Replication, Guard: n.Guard, Promote: n.Replication.Promote}, nil
	}})
}
