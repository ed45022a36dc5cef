package cli

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/lab/player/gotest"
)

func TestOnlyAFailureOfTheNamedTestCatchesABug(t *testing.T) {
	named := []gotest.Failure{{Test: "TestOne", Message: "expected 1"}}
	for _, c := range []struct {
		what     string
		outcome  gotest.Outcome
		isCaught bool
	}{
		{"it fails", gotest.Outcome{Failures: named}, true},
		{"it passes", gotest.Outcome{Passed: 1}, false},
		{"it does not exist", gotest.Outcome{}, false},
		{"it never ends", gotest.Outcome{Failures: named, Hung: true}, false},
		{"its package does not compile", gotest.Outcome{Failures: []gotest.Failure{{Message: "undefined: x"}}}, false},
	} {
		m := mutant{Checker: "TestOne"}
		m.judgeTest(c.outcome)
		assert.Equal(t, c.isCaught, m.Caught, c.what)
		assert.NotEmpty(t, m.Reason, c.what)
	}
}
