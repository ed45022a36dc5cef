package main

import (
	"context"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/judge/mistakes/mutant"
	"zeyrho/harness/rig/cmdline"
)

func TestAMutantIsUndecidedIfAnyOfItsTestsIs(t *testing.T) {
	tests := []string{"first", "second", "third"}
	for _, open := range tests {
		ask := func(test string) (answer, error) {
			if test == open {
				return answer{test: test, status: cmdline.ExitInconclusive}, nil
			}
			return answer{test: test, status: cmdline.ExitOK}, nil
		}
		build := func(context.Context, mutant.Source) (askFunc, func(), error) { return ask, func() {}, nil }

		var source mutant.Source
		e := evaluator{build: build, original: source}
		o, err := e.ask(t.Context(), source, tests)
		require.NoError(t, err)
		assert.Equal(t, undecided, o.Verdict, open)
	}
}
