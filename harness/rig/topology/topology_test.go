package topology_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/rig/topology"
)

func TestAQuorumIsAMajorityOfTheMembers(t *testing.T) {
	for nodes, want := range map[int]int{1: 1, 2: 2, 3: 2, 4: 3, 5: 3, 6: 4} {
		assert.Equal(t, want, topology.NewGroup("", nodes).Quorum(), "%d nodes", nodes)
	}
	assert.Equal(t, 2, topology.Group{Nodes: 6, Members: []int{1, 2, 3}}.Quorum())
}

func TestANodeThatIsNotAMemberIsStillANode(t *testing.T) {
	g := topology.Group{Nodes: 5, Members: []int{1, 2, 4}}
	assert.Equal(t, []int{1, 3, 5}, g.Except(2, 4))
	for node, want := range map[int]int{1: 2, 2: 4, 3: 4, 4: 1, 5: 1} {
		assert.Equal(t, want, g.NextMember(node), "after %d", node)
	}
}

func TestTheVariableNamesOnlyTheMembers(t *testing.T) {
	assert.Equal(t, "MEMBERS=1", topology.NewGroup("", 1).MembersVariable())
	assert.Equal(t, "MEMBERS=1,2,4", topology.Group{Nodes: 6, Members: []int{1, 2, 4}}.MembersVariable())
}
