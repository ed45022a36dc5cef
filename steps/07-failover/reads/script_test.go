package reads_test

import (
	"testing"

	"zeyrho/harness/lab/script"
	"zeyrho/harness/lab/script/scripttest"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/07-failover/pace"
	"zeyrho/steps/07-failover/store"
)

// The scripts in testdata are transcripts of the messages between nodes, as in package election.
func TestConversations(t *testing.T) {
	scripttest.Run(t, "testdata", func(d script.Line) *script.World {
		return script.New(d.Nodes(), script.Recipe{Usage: "cluster [nodes=NODES] [cold]\npromote NODE [unsynced]", Open: open, Hide: isPace})
	})
}

func open(m *script.Member, first bool) (*script.Node, error) {
	c := store.Config{Self: m.ID, Peers: m.Others()}
	if first {
		c.New = &machine.Settings{Sessions: 10}
	}
	n, err := store.Open(c, m, m.Disk)
	if err != nil {
		return nil, err
	}
	return &script.Node{Node: &n.Node, Replication: n.Catchup.Replication, Guard: n.Guard, Promote: n.Election().Promote}, nil
}

func isPace(m node.Message) bool {
	_, is := m.Body.(pace.Pace)
	return is
}
