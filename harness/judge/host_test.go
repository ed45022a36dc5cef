package judge

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/judge/stages"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/history"
)

// The program behind make judge-N lacks the harness's verb judge.
func TestTheNextStepsNameAProgramThatHasTheVerb(t *testing.T) {
	o := options{typedCommand: "make judge-2", host: Host{Harness: "go run ./harness"}}
	var test stages.Test
	test.Name = "contention"
	f := check.Finding{Checker: "linearizability", Verdict: check.Violation, Ops: []int{1}}
	out := rig.Outcome{History: history.History{Ops: []history.Op{{ID: 1, Key: "k"}}}}

	said := strings.Join(o.nextSteps(placedTest{Test: test}, f, out, "my runs/1.jsonl"), "\n")
	assert.Contains(t, said, "Rerun:    make judge-2 ONLY=contention\n")
	assert.Regexp(t, `Draw it:  go run ./harness judge -html .* -key k 'my runs/1.jsonl'$`, said)
}
