package eligible_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/07-failover/internal/eligible"
)

func TestOnlyALaterLogOrTheWholeLeaderCoversALoss(t *testing.T) {
	earlier := node.Term(0).Next(1)
	lostIn := earlier.Next(2)
	later := lostIn.Next(3)

	for _, c := range []struct {
		name      string
		candidate node.ID
		endsIn    node.Term
		whole     bool
		want      bool
	}{
		{"the leader of that term", 2, lostIn, true, true},
		{"that leader, with a loss of its own", 2, lostIn, false, false},
		{"a candidate of that term whose log does not reach it", 2, earlier, true, false},
		{"a follower of that term", 1, lostIn, true, false},
		{"the leader of an earlier term", 1, earlier, true, false},
		{"a follower of a later term", 1, later, true, true},
		{"that follower, with a loss of its own", 1, later, false, true},
	} {
		last := node.Position{Index: 9, Term: c.endsIn}
		assert.Equal(t, c.want, eligible.Covers(c.candidate, last, c.whole, lostIn), c.name)
	}
}
