package store_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/script"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/06-catchup/catchup"
	"zeyrho/steps/07-failover/controlplane"
	"zeyrho/steps/07-failover/store"
)

// cluster is three nodes and, if one is needed, a control plane.
type cluster struct {
	*script.World
	t     *testing.T
	by    string             // a key of electors
	old   string             // the cluster's first ID
	force map[node.ID]string // each node's Config.ForceNew
	nodes map[node.ID]*store.Node
}

// eitherWay runs test with both kinds of failover, on a cluster that has acknowledged k = v.
func eitherWay(t *testing.T, test func(*testing.T, *cluster)) {
	for by, size := range map[string]int{"election": 3, "controlplane": 4} {
		t.Run(by, func(t *testing.T) {
			c := &cluster{t: t, by: by, force: map[node.ID]string{}, nodes: map[node.ID]*store.Node{}}
			c.World = script.New(size, script.Recipe{Open: c.open})
			c.do("cluster", "write n1 put k v")
			c.old = c.nodes[1].Log.ClusterID
			test(t, c)
		})
	}
}

func (c *cluster) open(m *script.Member, first bool) (*script.Node, error) {
	if m.ID == plane.ID {
		n, err := controlplane.Open(plane, m, m.Disk)
		return &script.Node{Node: n}, err
	}

	config := store.Config{Self: m.ID, Peers: m.Others()[:2], NewElector: electors[c.by], ForceNew: c.force[m.ID]}
	if first {
		config.New = &machine.Settings{Sessions: 10}
	}
	n, err := store.Open(config, m, m.Disk)
	require.NoError(c.t, err)
	c.nodes[m.ID] = n
	return &script.Node{Node: &n.Node, Replication: n.Catchup.Replication, Guard: n.Guard}, nil
}

// do carries out the lines of a script, and then lets five seconds pass.
func (c *cluster) do(lines ...string) {
	for _, line := range lines {
		require.NoError(c.t, c.Do(script.Line{Words: strings.Fields(line)}))
	}
	for range 250 {
		c.Pass(20 * time.Millisecond)
		c.Stabilize()
	}
}

// forceOn starts a node that is down with ForceNew, which stays set.
func (c *cluster) forceOn(id node.ID) {
	c.force[id] = c.old
	c.do("restart " + id.String())
	require.True(c.t, c.nodes[id].Forced)
}

func (c *cluster) value(id node.ID, key string) string {
	require.NotNil(c.t, c.nodes[id].Machine, "%v has applied nothing", id)
	return string(c.nodes[id].Machine.Get(key).Value)
}

// requireServes checks that one of the nodes leads, and that all of them apply its next write.
func (c *cluster) requireServes(value string, ids ...node.ID) {
	c.t.Helper()
	for _, id := range ids {
		if c.nodes[id].Leads {
			c.do("write " + id.String() + " put probe " + value)
		}
	}
	for _, id := range ids {
		require.Equal(c.t, value, c.value(id, "probe"), id)
		require.Equal(c.t, "v", c.value(id, "k"), id)
	}
}

func (c *cluster) add(leader, id node.ID) {
	change := catchup.Change{ID: id, Peer: id.String() + ":1", Voter: true}
	c.Turn(c.Members[leader-1], func() { require.NoError(c.t, c.nodes[leader].Members.Change(change)) })
	c.do()
}

func TestAForcedClusterKeepsAWriteThatItsNodeDidNotKnowToBeCommitted(t *testing.T) {
	eitherWay(t, func(t *testing.T, c *cluster) {
		c.do("write n1 put last word", "stabilize", "wipe n1", "wipe n3", "crash n2")
		c.forceOn(2)
		c.requireServes("a", 2)
		require.Equal(t, "word", c.value(2, "last"))
	})
}

// A node applies only so much in one turn. This log takes several.
func TestAForcedClusterKeepsAllOfALongLog(t *testing.T) {
	eitherWay(t, func(t *testing.T, c *cluster) {
		for _, write := range script.Fill(8, 500<<10) {
			c.Turn(c.Members[0], write)
		}
		c.do("stabilize", "write n1 put last word")
		move := catchup.Change{ID: 3, Peer: "elsewhere:1", Voter: true}
		c.Turn(c.Members[0], func() { require.NoError(t, c.nodes[1].Members.Change(move)) })
		c.do()
		end := c.nodes[2].Log.Last()

		c.do("wipe n1", "wipe n3", "crash n2")
		c.forceOn(2)
		at, _ := c.nodes[2].Catchup.Saved()
		require.Equal(t, end, at)
		require.Len(t, c.nodes[2].Members.All(), 1, "no change of the old cluster's members may outlive it")
		require.Equal(t, "word", c.value(2, "last"))
		c.requireServes("a", 2)
	})
}

func TestATornLogCanBeForced(t *testing.T) {
	eitherWay(t, func(t *testing.T, c *cluster) {
		c.do("write n1 put last word")
		c.do("wipe n1", "wipe n3", "rot n2", "restart n2")
		require.True(t, c.nodes[2].Torn)
		c.do("crash n2")
		c.forceOn(2)
		c.requireServes("a", 2)
	})
}

func TestAForcedClusterGrowsAndIsNotForcedAgain(t *testing.T) {
	eitherWay(t, func(t *testing.T, c *cluster) {
		c.do("wipe n1", "wipe n3", "crash n2")
		c.forceOn(2)
		c.force[1], c.force[3] = c.old, c.old // one service file for all
		c.do("restart n1", "restart n3")
		c.add(2, 1)
		c.add(2, 3)

		c.do("power-loss n1", "power-loss n2", "power-loss n3", "restart n1", "restart n2", "restart n3")
		for _, n := range c.nodes {
			require.False(t, n.Forced)
			require.Len(t, n.Members.Voters(), 3)
		}
		c.do("wipe n2")
		c.requireServes("a", 1, 3)
	})
}

func TestOldMembersNeitherJoinNorDisturbAForcedCluster(t *testing.T) {
	eitherWay(t, func(t *testing.T, c *cluster) {
		c.do("crash n1", "crash n2", "crash n3")
		c.forceOn(2)
		term := c.nodes[2].Term

		c.do("restart n1", "restart n3")
		c.add(2, 1)
		c.requireServes("a", 2)
		require.Equal(t, term, c.nodes[2].Term)
		require.Len(t, c.nodes[2].Members.Voters(), 1)
		require.Contains(t, c.nodes[2].Guard.Alarm(), "the log of n1 has a different cluster ID")
		require.Equal(t, c.old, c.nodes[1].Log.ClusterID)
	})
}

func TestForcingByMistakeLeavesTheOldMajorityAlone(t *testing.T) {
	for forced, others := range map[node.ID][]node.ID{1: {2, 3}, 2: {1, 3}} {
		eitherWay(t, func(t *testing.T, c *cluster) {
			c.force[forced] = c.old
			c.do("crash "+forced.String(), "restart "+forced.String())
			require.True(t, c.nodes[forced].Forced)
			c.requireServes("a", others...)

			a, b := others[0].String(), others[1].String()
			c.do("crash "+a, "crash "+b, "restart "+a, "restart "+b) // the old cluster needs a new leader
			c.requireServes("b", others...)
			require.Empty(t, c.value(forced, "probe"))
		})
	}
}

func TestAForcedNodeIsNoVoterOfTheOldCluster(t *testing.T) {
	eitherWay(t, func(t *testing.T, c *cluster) {
		c.do("wipe n1", "crash n2", "crash n3")
		c.forceOn(2)
		c.do("restart n3")
		require.False(t, c.nodes[3].Members.IsVoter(2, c.nodes[2].Disk))
		require.False(t, c.nodes[3].Leads)
	})
}

func TestAnOldMajorityLeadsAgainHoweverLongItWasAway(t *testing.T) {
	eitherWay(t, func(t *testing.T, c *cluster) {
		c.do("crash n1", "crash n2", "crash n3")
		c.forceOn(2)
		c.requireServes("new", 2)

		c.do("restart n1", "restart n3")
		c.requireServes("old", 1, 3)
		c.requireServes("newer", 2)

		if c.by == "controlplane" {
			c.do("crash n4", "restart n4")
			c.requireServes("older", 1, 3)
			c.requireServes("newest", 2)
		}
	})
}

// What a session remembers of its last request may be older than what its client has been told.
func TestAForcedClusterEndsAllSessions(t *testing.T) {
	eitherWay(t, func(t *testing.T, c *cluster) {
		c.do("open n1 s")
		require.Equal(t, 1, c.nodes[2].Machine.Sessions())

		c.do("wipe n1", "wipe n3", "crash n2")
		c.forceOn(2)
		c.requireServes("a", 2)
		require.Zero(t, c.nodes[2].Machine.Sessions())
		require.Equal(t, 10, c.nodes[2].Machine.MaxSessions(), "it remembers as many sessions as the old cluster did")
	})
}

func TestAForcedClusterHasWhatItsNodeHadAndNoMore(t *testing.T) {
	eitherWay(t, func(t *testing.T, c *cluster) {
		c.do("crash n2", "write n1 put acknowledged yes")
		lost := c.nodes[3].Machine.Get("acknowledged")
		require.True(t, lost.Exists())

		c.do("wipe n1", "wipe n3")
		c.forceOn(2)
		c.requireServes("a", 2)
		require.Empty(t, c.value(2, "acknowledged"))
	})
	eitherWay(t, func(t *testing.T, c *cluster) {
		c.do("wipe n2", "wipe n3", "write n1 put acknowledged never")
		require.Empty(t, c.value(1, "acknowledged"))

		c.do("crash n1")
		c.forceOn(1)
		require.Equal(t, "never", c.value(1, "acknowledged"))
	})
}
