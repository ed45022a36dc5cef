package replication_test

import (
	"testing"

	"zeyrho/harness/lab/script"
	"zeyrho/harness/lab/script/scripttest"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/05-replication/store"
)

// The scripts in testdata are conversations between nodes: an action above the line, its effects
// below. No time passes and no message arrives unless the script says so. See script.Line for the
// verbs.
func TestConversations(t *testing.T) {
	scripttest.Run(t, "testdata", func(d script.Line) *script.World {
		return newCluster(d.Number("nodes"), d.Number("acks"))
	})
}

func newCluster(nodes, acks int) *script.World {
	return script.New(nodes, script.Recipe{Open: func(m *script.Member, first bool) (*script.Node, error) {
		c := store.Config{Self: m.ID, Replication: replication.Config{Peers: m.Others(), Acks: acks}}
		if first {
			c.Replication.New = &machine.Settings{Sessions: 10}
		}
		n, err := store.Open(c, m, m.Disk)
		if err != nil {
			return nil, err
		}
		return &script.Node{Node: &n.Node, Replication: n.Replication, Promote: n.Replication.Promote}, nil
	}})
}
