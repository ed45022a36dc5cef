package describe_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/rig/describe"
)

func TestAClusterSaysWhoLeadsAndWhatEachNodeWaitsFor(t *testing.T) {
	stuck := []describe.Node{
		{Name: "n1", Role: "leader", Term: "2.n1", Last: 9, Committed: 6, Applied: 6, Pending: 3},
		{Name: "n2", Role: "follower", Leader: "n1", Last: 6, Committed: 6, Applied: 6, Behind: 3, Alarm: "its disk is full"},
		{Name: "n3"},
	}
	assert.Equal(t, "n1 is the leader in term 2.n1: n1 is waiting for a quorum to acknowledge entry 7, with 3 writes pending; "+
		"n2 is waiting for n1 to send entry 7 (its disk is full); n3 is down.", describe.Cluster(stuck))

	leaderless := []describe.Node{{Name: "n1", Role: "candidate", Last: 4}, {Name: "n2", Role: "starting", Term: "1.n3"}}
	assert.Equal(t, "No leader: n1 is waiting for votes, with a log of 4 entries; n2 is waiting to hear from a leader, in term 1.n3.", describe.Cluster(leaderless))
}
