package clustersim

import (
	"encoding/json"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/rig/check"
	"zeyrho/harness/util/unexported"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/06-catchup/catchup"
	"zeyrho/steps/07-failover/controlplane"
	"zeyrho/steps/07-failover/election"
	"zeyrho/steps/07-failover/pace"
	"zeyrho/steps/07-failover/reads"
)

// threeNodes returns a plan for three nodes that elect, with the given faults and no others.
func threeNodes(faults ...Fault) Plan {
	g := newGenerator("", "07-election", 1)
	g.cluster(3, 0)
	g.Work.Rate, g.Snapshot, g.Times.Faults = 50, 1<<10, Span(3*sec)
	g.Faults = faults
	return *g.Plan
}

func carryOut(t *testing.T, p Plan) *Report {
	t.Helper()
	r, err := Run(p, false)
	require.NoError(t, err)
	return r
}

func TestAFaultStrikesAtItsEvent(t *testing.T) {
	for narrative, f := range map[string]Fault{
		`n1 sends TimeoutNow to n\d, and at that moment:\n.* n1: one-way network partition: the node receives nothing`: {
			Kind: Deaf, Node: self, For: Span(sec), When: Trigger{Event: "sends TimeoutNow"},
		},
		`receives TimeoutNow from n1, and 2ms later:\n.* n1: kill`: {
			Kind: Kill, Node: peer, For: Span(sec), When: Trigger{Event: "receives TimeoutNow", Delay: Span(2 * ms)},
		},
		`sends RequestVoteReply \(VoteGranted\) to n\d, and at that moment:\n.* will arrive again in 1s`: {
			Kind: Repeat, For: Span(sec), When: Trigger{Event: "sends RequestVoteReply (VoteGranted)", Nth: 2},
		},
		`n1 ceases to lead, and at that moment:\n.* n1: pause`: {
			Kind: Pause, Node: self, For: Span(sec), When: Trigger{Event: ceasesToLead},
		},
		`power failure, about to rename snapshot.new`: {
			Kind: Power, Node: self, For: Span(sec), When: Trigger{Event: "is about to rename snapshot.new"},
		},
	} {
		p := threeNodes(f, Fault{At: Span(sec), Kind: HandOver, Node: leader})
		r := carryOut(t, p)
		require.Equal(t, check.Pass, r.Verdict, r.Reason)
		require.Equal(t, 1, r.Coverage[triggers], narrative)
		require.Regexp(t, narrative, r.Narrative)

		text, err := json.Marshal(p)
		require.NoError(t, err)
		again, err := ReadPlan(text)
		require.NoError(t, err)
		require.Equal(t, r.Hash, carryOut(t, again).Hash)
	}
}

func TestADroppedMessageDoesNotArrive(t *testing.T) {
	r := carryOut(t, threeNodes(
		Fault{Kind: Drop, When: Trigger{Event: "sends TimeoutNow"}},
		Fault{Kind: Kill, Node: self, When: Trigger{Event: "receives TimeoutNow"}},
		Fault{At: Span(sec), Kind: HandOver, Node: leader},
	))
	require.Equal(t, 1, r.Coverage[string(Drop)])
	require.Zero(t, r.Coverage[string(Kill)])
}

func TestARunInWhichNoTriggerFiresIsNoEvidence(t *testing.T) {
	r := carryOut(t, threeNodes(Fault{Kind: Drop, When: Trigger{Event: "sends Postcard"}}))
	require.Equal(t, check.Inconclusive, r.Verdict)
	require.Contains(t, r.Reason, "sends AppendEntries (Entries)")
}

func TestATriggerThatMakesNoSenseIsRefused(t *testing.T) {
	for want, f := range map[string]Fault{
		"when.event: drop needs a message": {Kind: Drop},
		`when.event: "sneezes" is not`:     {Kind: Kill, Node: self, When: Trigger{Event: "sneezes"}},
		`there is no node "self"`:          {Kind: Kill, Node: self},
		`there is no node "peer"`:          {Kind: Kill, Node: peer, When: Trigger{Event: starts}},
		"when.nth: -1 is negative":         {Kind: Kill, Node: self, When: Trigger{Event: starts, Nth: -1}},
		"when.delay: hold strikes":         {Kind: Hold, When: Trigger{Event: "sends AppendEntriesReply", Delay: 1}},
	} {
		_, err := Run(threeNodes(f), false)
		require.ErrorContains(t, err, want)
	}
}

func TestRehearsalsFindEveryKindOfMessage(t *testing.T) {
	var events []string
	for _, column := range []string{"07-election", "07-controlplane"} {
		events = append(events, discoverEvents("worst-moment", column, (*generator).restless)...)
	}
	for _, kind := range slices.Concat(replication.Kinds, catchup.Kinds, election.Kinds, pace.Kinds, reads.Kinds, controlplane.Kinds) {
		found := slices.ContainsFunc(events, func(e string) bool { return strings.HasPrefix(e+" ", sends+kind.Name()+" ") })
		require.True(t, found, "no node sends %v: give restless a reason for it", kind)
	}
}

func TestTheFieldsThatMustBeIdleExist(t *testing.T) {
	modules := map[string]reflect.Value{}
	for _, column := range []string{"07-election", "07-controlplane"} {
		p := threeNodes()
		p.Column = column
		w := newWorld(&p, false)
		w.hosts[0].start(true)
		for _, m := range w.hosts[0].modules() {
			v := reflect.ValueOf(m).Elem()
			modules[v.Type().String()] = v
		}
	}
	for module, names := range idleFields {
		require.Contains(t, modules, module)
		for _, name := range names {
			require.NotPanics(t, func() { unexported.Field(modules[module], name) })
		}
	}
}
