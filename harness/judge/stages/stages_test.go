package stages

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/judge/guide"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/topology"
)

func TestATestWithANewNameInheritsNoHints(t *testing.T) {
	assert.Zero(t, halfATransferTest().Hints)
	assert.Zero(t, durabilityTests()[0].Hints)
	assert.Empty(t, oneMapTest().Hints.ByChecker)
}

func TestFewTestsHaveTraits(t *testing.T) {
	want := map[string]guide.Traits{
		"hello": {Prerequisite: true}, "contention": {RunsAlone: true},
		"rules": {StartsMany: true}, "crash-points": {StartsMany: true, TakesLong: true},
		"held-writes": {Enumerates: true, TakesLong: true},
		"long-gone":   {TakesLong: true}, "on-the-disks": {TakesLong: true},
	}
	levels, _ := UpTo(Last)
	for _, level := range levels {
		for _, test := range level.Tests {
			assert.Equal(t, want[test.Name], test.Traits, test.Name)
			assert.Equal(t, test.Name == "rules", test.Kind == Rules, test.Name)
			assert.NotEqual(t, Script, test.Kind, test.Name)
		}
	}
}

func TestConnectingTwoNodesCutsOffAllOthers(t *testing.T) {
	run := func(r *rig.Run) {
		c := adapterOf(r).addCluster()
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
		assert.ElementsMatch(t, []rig.NodeLink{{From: 1, To: 2}, {From: 2, To: 1}}, open())
		net.connectOnly(2, 5)
		assert.ElementsMatch(t, []rig.NodeLink{{From: 2, To: 5}, {From: 5, To: 2}}, open())
		net.heal()
		r.Expect("healed", len(open()) == 20, "%d links are open", len(open()))
	}
	test := Test{Run: run, Checkers: []check.Checker{check.Witness("healed")}, Topology: new(topology.NewGroup("", 5)), Kind: Standalone}
	finding := check.All(Store{Dir: t.TempDir()}.NewRunner().Execute(t.Context(), test, 1).Findings)
	assert.Equal(t, check.Pass, finding.Verdict, finding.Reason)
}
