package clustersim_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/matrix/engines/clustersim"
)

const typedPlan = `{
  "scenario": "typed", "column": "05", "nodes": 3, "acks": 2,
  "work": {"clients": 1, "keys": 1, "rate": 1, "writes": 50,
    "script": [[{"do": "get", "key": "k", "level": "stale", "node": 2}]]},
  "times": {"faults": "2s"},
  "faults": [
    {"at": "1s", "kind": "cut", "node": "n1", "to": "follower", "for": "500ms"}
  ]
}`

func TestAMistakeInAPlanIsNamed(t *testing.T) {
	_, err := clustersim.ReadPlan([]byte(typedPlan))
	require.NoError(t, err)

	for _, c := range []struct{ right, wrong, want string }{
		{`"n1"`, `"n4"`, `faults[0].node: there is no node "n4"; there are n1 to n3`},
		{`"n1"`, `"1"`, `faults[0].node: there is no node "1"`},
		{`"n1"`, `1`, `within "/faults/0/node"`},
		{`"follower"`, `"folower"`, `faults[0].to: there is no node "folower"`},
		{`"node": "n1", `, ``, `faults[0].node: cut needs one`},
		{`"to": "follower", `, ``, `faults[0].to: cut needs the other end`},
		{`"cut"`, `"cat"`, `faults[0].kind: there is no fault "cat"`},
		{`"1s"`, `"3s"`, `faults[0].at: 3s is not within the 2s of times.faults`},
		{`"500ms"`, `"-1s"`, `faults[0].for: -1s is negative`},
		{`"500ms"`, `"500"`, `within "/faults/0/for": time: missing unit`},
		{`"for"`, `"fro"`, `unknown object member name "fro" within "/faults/0"`},
		{`"05"`, `"5"`, `nothing is known about column "5"; there are 05, `},
		{`"acks": 2`, `"acks": 2, "stage": "lease"`, `stage: "lease" is not one of`},
		{`"acks": 2`, `"acks": 2, "faults": []`, `duplicate object member name "faults"`},
		{`"writes": 50`, `"writes": 500`, `work.writes: 500 is not between 0 and 100`},
		{`[[`, `[[], [`, `work.script: it is for 2 clients, but work.clients is 1`},
		{`"stale"`, `"stail"`, `work.script[0][0].level: "stail" is not one of`},
		{`"node": 2`, `"node": 4`, `work.script[0][0].node: 4 is not between 0 and 3`},
	} {
		_, err := clustersim.ReadPlan([]byte(strings.Replace(typedPlan, c.right, c.wrong, 1)))
		assert.ErrorContains(t, err, c.want)
	}
}

func TestEveryPlanThatIsDrawnCanBeRead(t *testing.T) {
	for _, s := range clustersim.Scenarios() {
		for _, column := range s.Columns() {
			for seed := range uint64(8) {
				p, err := s.Draw(column, seed)
				require.NoError(t, err)
				text, err := json.Marshal(p)
				require.NoError(t, err)
				_, err = clustersim.ReadPlan(text)
				if !assert.NoError(t, err, "%s × %s, seed %d", s.Name, column, seed) {
					break
				}
			}
		}
	}
}

// With this seed, a fault that follows another comes 3 ms too late.
func TestAFaultThatIsDrawnAfterTheHealingIsLeftOut(t *testing.T) {
	p := draw(t, "leader-paused", "05", 1362)
	for _, f := range p.Faults {
		assert.LessOrEqual(t, f.At, p.Times.Faults)
	}
}

func TestEveryExamplePlanCanBeRead(t *testing.T) {
	files, err := filepath.Glob("../../../../docs/runs/*.plan.json")
	require.NoError(t, err)
	require.NotEmpty(t, files)
	for _, file := range files {
		text, err := os.ReadFile(file)
		require.NoError(t, err)
		_, err = clustersim.ReadPlan(text)
		assert.NoError(t, err, file)
	}
}

func TestOnlyAStepWithTransactionsRunsSeveralGroups(t *testing.T) {
	for _, column := range clustersim.Columns() {
		p := draw(t, "baseline", column, 1)
		p.Groups, p.Times.Faults = 2, clustersim.Span(time.Second)
		p.Faults = []clustersim.Fault{{Kind: clustersim.Kill, Node: "leader"}}

		_, err := clustersim.Run(p, false)
		if column == "08" {
			assert.NoError(t, err)
		} else {
			assert.ErrorContains(t, err, "groups: step "+column+" has only one group")
		}
	}
}

func TestAPlanThatWasSavedWithAnOldNameWaitsForTheSameMessage(t *testing.T) {
	const saved = `{"scenario": "saved", "column": "06", "nodes": 3, "acks": 2, "work": {"clients": 1, "keys": 1, "rate": 1}, "times": {"faults": "2s"},
		"faults": [{"at": "0s", "kind": "kill", "node": "self", "when": {"event": "sends Piece (Data)", "nth": 1}}]}`
	p, err := clustersim.ReadPlan([]byte(saved))
	require.NoError(t, err)
	assert.Equal(t, "sends Chunk (Data)", p.Faults[0].When.Event)
}

func TestAPlanThatWasSavedBeforeTheGuardKeepsItsLimitsAndTriggers(t *testing.T) {
	const saved = `{"scenario": "saved", "column": "05", "nodes": 3, "acks": 2, "work": {"clients": 1, "keys": 1, "rate": 1}, "times": {"faults": "2s"},
		"limits": {"replication.compareBytes": 8},
		"faults": [{"at": "0s", "kind": "kill", "node": "self", "when": {"event": "sends Ack (OK)", "nth": 1}}]}`
	p, err := clustersim.ReadPlan([]byte(saved))
	require.NoError(t, err)
	assert.Equal(t, map[string]int{"guard.compareBytes": 8}, p.Limits)
	assert.Equal(t, "sends AppendEntriesReply (Success)", p.Faults[0].When.Event)
}
