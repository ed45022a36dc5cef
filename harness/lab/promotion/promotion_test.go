package promotion_test

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/promotion"
	"zeyrho/steps/05-replication/node"
)

func term(number, leader uint64) node.Term { return node.Term(number<<16 | leader) }

// follower returns one of three voters, whose log ends in the term that it is in.
func follower(name string, t node.Term, last uint64) promotion.Node {
	return promotion.Node{Name: name, Cluster: "A", Term: t, LastTerm: t, Last: last, Voters: 3, Acks: 2}
}

func with(n promotion.Node, change func(*promotion.Node)) promotion.Node {
	change(&n)
	return n
}

// requests reaches nodes that do as they are told. It records the term of each node's last fence.
func requests(fences map[string]string) promotion.Requests {
	return promotion.Requests{
		Fence: func(n promotion.Node) (promotion.Node, error) {
			n.Term, n.Leads = term(uint64(n.Term>>16)+1, uint64(n.Name[1]-'0')), false
			fences[n.Name] = n.Term.String()
			return n, nil
		},
		Look: func(n promotion.Node) (promotion.Node, error) { return n, nil },
	}
}

// choose calls Longest, and also returns the term of each node's last fence.
func choose(t *testing.T, nodes ...promotion.Node) (promotion.Node, map[string]string) {
	t.Helper()
	fences := map[string]string{}
	choice, err := promotion.Longest(nodes, requests(fences))
	require.NoError(t, err)
	return choice, fences
}

func TestTheFenceStopsEveryLeaderThatAnyNodeKnowsOf(t *testing.T) {
	choice, fences := choose(t, follower("n1", term(4, 3), 9), follower("n2", term(1, 1), 5))
	require.Equal(t, map[string]string{"n1": "5.n1", "n2": "5.n2"}, fences)
	require.Equal(t, "n1", choice.Name)
	require.Equal(t, term(5, 1), choice.Term)
}

func TestTheFenceStopsALeaderThatAnEarlierFenceLetBegin(t *testing.T) {
	fenced := with(follower("n1", term(1, 1), 9), func(n *promotion.Node) { n.Term = term(2, 1) })
	_, fences := choose(t, fenced, follower("n2", term(1, 1), 9))
	require.Equal(t, map[string]string{"n1": "4.n1", "n2": "4.n2"}, fences, "n3 may be leading 3.n3")
}

func TestALeaderStaysUnlessANodeKnowsOfALaterTerm(t *testing.T) {
	leader := with(follower("n1", term(2, 1), 8), func(n *promotion.Node) { n.Leads = true })
	choice, fences := choose(t, leader, follower("n2", term(2, 1), 8))
	require.True(t, choice.Leads)
	require.Empty(t, fences)

	choice, _ = choose(t, leader, follower("n2", term(3, 3), 7))
	require.False(t, choice.Leads)
	require.Equal(t, "n2", choice.Name)
}

func TestNobodyIsFencedIfTheLogsMayLackAWrite(t *testing.T) {
	n1, n2, n3 := follower("n1", term(1, 1), 9), follower("n2", term(1, 1), 9), follower("n3", term(1, 1), 9)
	wiped := promotion.Node{Name: "n3", Voters: 3, Acks: 2}
	torn := func(n *promotion.Node) { n.Torn = true }
	async := func(n *promotion.Node) { n.Acks = 1 }
	foreign := with(follower("n3", term(7, 1), 99), func(n *promotion.Node) { n.Cluster = "B" })

	const harm = `, so nobody was promoted; bring back the other nodes' logs, or force it with "promote n1" and lose what only they have`
	for name, c := range map[string]struct {
		nodes []promotion.Node
		want  string
	}{
		"a majority":                {[]promotion.Node{n1, n2}, ""},
		"a minority":                {[]promotion.Node{n1}, "only 1 of 3 nodes answered" + harm},
		"a wiped node":              {[]promotion.Node{n1, wiped}, "only 1 of 3 nodes answered with an intact log" + harm},
		"a majority and a wiped":    {[]promotion.Node{n1, n2, wiped}, ""},
		"all, two of them wiped":    {[]promotion.Node{n1, wiped, with(wiped, func(n *promotion.Node) { n.Name = "n2" })}, "only 1 of 3 nodes answered with an intact log" + harm},
		"no log":                    {[]promotion.Node{wiped}, "only 0 of 3 nodes answered with an intact log, so nobody was promoted; bring back the other nodes' logs"},
		"a torn log":                {[]promotion.Node{n1, with(n2, torn)}, "only 1 of 3 nodes answered with an intact log" + harm},
		"all, after a power cut":    {[]promotion.Node{with(n1, torn), with(n2, torn), with(n3, torn)}, ""},
		"a majority, asynchronous":  {[]promotion.Node{with(n1, async), n2}, "only 2 of 3 nodes answered" + harm},
		"all, asynchronous":         {[]promotion.Node{with(n1, async), n2, n3}, ""},
		"a disk of another cluster": {[]promotion.Node{n1, foreign}, "only 1 of 3 nodes answered" + harm},
	} {
		fences := map[string]string{}
		choice, err := promotion.Longest(c.nodes, requests(fences))
		if c.want == "" {
			require.NoError(t, err, name)
			require.Equal(t, "A", choice.Cluster, name)
			continue
		}
		require.ErrorAs(t, err, new(*promotion.TooFew), name)
		require.EqualError(t, err, c.want, name)
		require.Empty(t, fences, name)
	}
}

func TestNobodyIsChosenUnlessEveryFenceHolds(t *testing.T) {
	nodes := []promotion.Node{follower("n1", term(1, 1), 9), follower("n2", term(1, 1), 9)}
	fails := func(promotion.Node) (promotion.Node, error) { return promotion.Node{}, errors.New("timeout") }
	says := func(change func(*promotion.Node)) func(promotion.Node) (promotion.Node, error) {
		return func(n promotion.Node) (promotion.Node, error) { return with(n, change), nil }
	}
	fence := requests(map[string]string{}).Fence
	fencedTwice := says(func(n *promotion.Node) { n.Term = term(3, 1) }) // by a second shell, whose leader may have 3.n3
	wiped := says(func(n *promotion.Node) { n.Term = term(1, 1) })
	torn := says(func(n *promotion.Node) { n.Torn = true })

	for want, ask := range map[string]promotion.Requests{
		"n1 could not be fenced, so nobody was promoted: timeout":    {Fence: fails},
		"n1 has gone from term 1.n1 to 3.n1, so nobody was promoted": {Fence: fencedTwice},
		"n1 has stopped answering, so nobody was promoted: timeout":  {Fence: fence, Look: fails},
		"n1 has gone from term 2.n1 to 1.n1, so nobody was promoted": {Fence: fence, Look: wiped},
		"only 0 of 3 nodes answered with an intact log":              {Fence: fence, Look: torn},
	} {
		_, err := promotion.Longest(nodes, ask)
		require.ErrorContains(t, err, want)
	}
}

func TestOnlyTheLatestDiskOfAVoterIsTrusted(t *testing.T) {
	knowing := func(name string, disk uint64, records ...node.Replacement) promotion.Node {
		return with(follower(name, term(3, 1), 9), func(n *promotion.Node) { n.Disk, n.Replacements = disk, records })
	}
	second := node.Replacement{Voter: 2, Disk: 22, Term: term(1, 1), Count: 5}
	third := node.Replacement{Voter: 2, Disk: 23, Term: term(3, 1), Count: 1}

	choose(t, knowing("n2", 23, third), knowing("n3", 31, second))
	for _, n2 := range []promotion.Node{knowing("n2", 21), knowing("n2", 22, second)} {
		_, err := promotion.Longest([]promotion.Node{n2, knowing("n3", 31, third)}, requests(map[string]string{}))
		require.ErrorAs(t, err, new(*promotion.TooFew))
	}
}

func TestNodesOfAnotherHistoryAreLeftOut(t *testing.T) {
	restored := func(n *promotion.Node) { n.History, n.Voters, n.Acks = "1-a", 5, 3 }
	nodes := []promotion.Node{follower("n4", term(2_000_000, 1), 99), {Name: "n5", History: "?"}}
	for _, name := range []string{"n1", "n2", "n3"} {
		nodes = append(nodes, with(follower(name, term(1_000_001, 1), 9), restored))
	}

	choice, fences := choose(t, nodes...)
	require.Equal(t, "n1", choice.Name)
	require.Len(t, fences, 3)
}
