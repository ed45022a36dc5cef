package scenario

import (
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/history"
	"zeyrho/harness/internal/topology"
	"zeyrho/harness/real"
)

// unstartedRun returns a run of c that has its clusters and their links, but no process.
func unstartedRun(t *testing.T, c Cell) *Run {
	world := real.NewWorld(t.Context())
	t.Cleanup(func() { world.Close() })
	r := &Run{ctx: t.Context(), cell: c, world: world, rec: history.NewRecorder(history.Header{}), adapter: new(yoursAdapter)}
	r.sys = r.newSystem()
	return r
}

func TestARunHasAClusterForEachGroup(t *testing.T) {
	for name, c := range map[string]struct {
		cell  Cell
		nodes []string
		only  bool
	}{
		"a server":    {Cell{Column: YourServer}, nil, false},
		"a cluster":   {Cell{Column: YourNodes}, []string{"n1", "n2", "n3"}, true},
		"five nodes":  {Cell{Column: YourNodes, customTopology: topology.Single(5)}, []string{"n1", "n2", "n3", "n4", "n5"}, true},
		"two groups":  {Cell{Column: "08", Groups: true}, []string{"a.n1", "a.n2", "a.n3", "b.n1", "b.n2", "b.n3"}, false},
		"an operator": {Cell{Column: "08", startsNothing: true}, nil, false},
	} {
		r := unstartedRun(t, c.cell)
		var nodes []string
		for _, group := range r.clusters {
			for _, n := range group.nodes {
				assert.Same(t, n, n.cluster.node(n.id), name)
				nodes = append(nodes, n.name)
			}
		}
		_, only := r.onlyCluster()
		assert.Equal(t, c.nodes, nodes, name)
		assert.Equal(t, c.only, only, name)
	}
}

func TestAScriptForOneGroupEndsARunWithTwo(t *testing.T) {
	r := unstartedRun(t, Cell{Column: "08", Groups: true})
	assert.Equal(t, "b.n1", r.group("b").node(1).name)
	var script sync.WaitGroup
	script.Go(func() { r.cluster() })
	script.Wait()
	assert.ErrorContains(t, r.harnessErr, "the script needs the group")
}

func TestOnlyMembersAreVotersAndFollowers(t *testing.T) {
	r := unstartedRun(t, Cell{Column: YourNodes, customTopology: topology.Topology{{Nodes: 6, Members: []int{1, 2, 4, 5}}}})
	c := r.cluster()
	c.leader = 5
	a, b := c.followers()
	assert.Equal(t, []int{1, 2}, []int{a, b})
	assert.Equal(t, 4, r.adapter.voters(c, 1))
}

func TestConnectingTwoNodesCutsOffAllOthers(t *testing.T) {
	c := unstartedRun(t, Cell{Column: YourNodes, customTopology: topology.Single(5)}).cluster()
	open := func() (links []nodeLink) {
		for link, proxy := range c.links {
			if !proxy.Blocked() {
				links = append(links, link)
			}
		}
		return links
	}
	net := c.rewire()
	net.connectOnly(1, 2)
	assert.ElementsMatch(t, []nodeLink{{1, 2}, {2, 1}}, open())
	net.connectOnly(2, 5)
	assert.ElementsMatch(t, []nodeLink{{2, 5}, {5, 2}}, open())
	net.heal()
	require.Len(t, open(), 20)
}
