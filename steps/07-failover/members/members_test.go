package members_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/script"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/07-failover/members"
	"zeyrho/steps/07-failover/store"
)

// begin returns the members of a new cluster, as n1 knows them. The last few nodes may be absent.
func begin(t *testing.T, nodes, absent int) *members.Members {
	var first *members.Members
	w := script.New(nodes, script.Recipe{Open: func(m *script.Member, begins bool) (*script.Node, error) {
		c := store.Config{Self: m.ID, Peers: m.Others()}
		if begins {
			c.New = &machine.Settings{Sessions: 10}
		}
		n, err := store.Open(c, m, m.Disk)
		require.NoError(t, err)
		if begins {
			first = n.Members
		}
		return &script.Node{Node: &n.Node, Replication: n.Catchup.Replication, Guard: n.Guard, Promote: n.Election().Promote}, nil
	}})
	require.NoError(t, w.StartAll())
	for _, m := range w.Members[nodes-absent:] {
		w.Stop(m, script.Kept)
	}
	for range nodes {
		w.Settle()
	}
	return first
}

func TestAQuorumIsAMajorityOfTheVoters(t *testing.T) {
	m := begin(t, 3, 0)
	all := m.Voters()
	require.Len(t, all, 3)
	wiped, stranger := all[1], members.Voter{ID: 9, Disk: 9}
	wiped.Disk++
	for _, test := range []struct {
		what string
		yes  []members.Voter
		want bool
	}{
		{"nobody", nil, false},
		{"one of three", all[:1], false},
		{"two of three", all[:2], true},
		{"all", all, true},
		{"a voter and a node that has lost its disk", []members.Voter{all[0], wiped}, false},
		{"a voter and a stranger", []members.Voter{all[0], stranger}, false},
		{"two voters and a stranger", []members.Voter{all[0], all[2], stranger}, true},
	} {
		switch got := m.Majority(test.yes); {
		case got && !test.want:
			t.Fatalf("There are three voters, and these say yes: %s. That was taken for a quorum, but fewer than two of them are voters.", test.what)
		case !got && test.want:
			t.Fatalf("There are three voters, and these say yes: %s. That was not taken for a quorum, although two voters are enough.", test.what)
		}
	}

	if m = begin(t, 4, 0); m.Majority(m.Voters()[:2]) {
		t.Fatal("Two of four voters were taken for a quorum. The other two could elect a second leader: a quorum is more than half.")
	}
}

func TestALeaderSaysWhenAnAbsentFirstMemberMakesItsClusterFragile(t *testing.T) {
	for _, test := range []struct {
		nodes, absent int
		want          string
	}{
		{3, 0, ""},
		{3, 1, "this cluster cannot lose a node, because n3 is not a voter yet"},
		{4, 1, ""},
		{5, 1, "this cluster cannot lose more than 1 of its nodes, because n5 is not a voter yet"},
	} {
		alarm, _, _ := strings.Cut(begin(t, test.nodes, test.absent).QuorumWarning(), ":")
		require.Equal(t, test.want, alarm)
	}
}
