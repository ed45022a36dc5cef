package stages

import (
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/history"
	"zeyrho/harness/internal/rig"
	"zeyrho/harness/internal/topology"
	"zeyrho/harness/real"
)

// unstartedRun returns a run of c that has its clusters and their links, but no process.
func unstartedRun(t *testing.T, c rig.Cell) *rig.Run {
	world := real.NewWorld(t.Context())
	t.Cleanup(func() { world.Close() })
	r := &rig.Run{Ctx: t.Context(), Cell: c, World: world, Rec: history.NewRecorder(history.Header{}), Adapter: new(yoursAdapter)}
	r.Sys = r.NewSystem()
	return r
}

func TestARunHasAClusterForEachGroup(t *testing.T) {
	for name, c := range map[string]struct {
		cell  rig.Cell
		nodes []string
		only  bool
	}{
		"a server":    {rig.Cell{Column: rig.YourServer}, nil, false},
		"a cluster":   {rig.Cell{Column: rig.YourNodes}, []string{"n1", "n2", "n3"}, true},
		"five nodes":  {rig.Cell{Column: rig.YourNodes, CustomTopology: topology.Single(5)}, []string{"n1", "n2", "n3", "n4", "n5"}, true},
		"two groups":  {rig.Cell{Column: "08", Groups: true}, []string{"a.n1", "a.n2", "a.n3", "b.n1", "b.n2", "b.n3"}, false},
		"an operator": {rig.Cell{Column: "08", StartsNothing: true}, nil, false},
	} {
		r := unstartedRun(t, c.cell)
		var nodes []string
		for _, group := range r.Clusters {
			for _, n := range group.Nodes {
				assert.Same(t, n, n.Cluster.Node(n.ID), name)
				nodes = append(nodes, n.Name)
			}
		}
		_, only := r.OnlyCluster()
		assert.Equal(t, c.nodes, nodes, name)
		assert.Equal(t, c.only, only, name)
	}
}

func TestAScriptForOneGroupEndsARunWithTwo(t *testing.T) {
	r := unstartedRun(t, rig.Cell{Column: "08", Groups: true})
	assert.Equal(t, "b.n1", r.Group("b").Node(1).Name)
	var script sync.WaitGroup
	script.Go(func() { r.Cluster() })
	script.Wait()
	assert.ErrorContains(t, r.HarnessErr, "the script needs the group")
}

func TestOnlyMembersAreVotersAndFollowers(t *testing.T) {
	r := unstartedRun(t, rig.Cell{Column: rig.YourNodes, CustomTopology: topology.Topology{{Nodes: 6, Members: []int{1, 2, 4, 5}}}})
	c := r.Cluster()
	c.Leader = 5
	a, b := c.Followers()
	assert.Equal(t, []int{1, 2}, []int{a, b})
	assert.Equal(t, 4, r.Adapter.Voters(c, 1))
}

func TestConnectingTwoNodesCutsOffAllOthers(t *testing.T) {
	c := unstartedRun(t, rig.Cell{Column: rig.YourNodes, CustomTopology: topology.Single(5)}).Cluster()
	open := func() (links []rig.NodeLink) {
		for link, proxy := range c.Links {
			if !proxy.Blocked() {
				links = append(links, link)
			}
		}
		return links
	}
	net := rewire(c)
	net.connectOnly(1, 2)
	assert.ElementsMatch(t, []rig.NodeLink{{1, 2}, {2, 1}}, open())
	net.connectOnly(2, 5)
	assert.ElementsMatch(t, []rig.NodeLink{{2, 5}, {5, 2}}, open())
	net.heal()
	require.Len(t, open(), 20)
}
