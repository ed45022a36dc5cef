package main

import (
	"bytes"
	"io"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/rig/check"
)

func TestTheCheckerAgreesWithTheHistoriesOfChapter02(t *testing.T) {
	for _, b := range histories {
		var picture bytes.Buffer
		require.NoError(t, b.draw(&picture))
		requireXML(t, picture.Bytes())
	}
}

func TestBarsThatTheCheckerContradictsAreNotDrawn(t *testing.T) {
	answered := unansweredWrite()
	answered.ops[0].unknown = false
	assert.ErrorContains(t, answered.draw(io.Discard), "the checker says "+string(check.Violation))

	early := overlappingReadsSolved()
	early.ops[0].point = 100
	assert.ErrorContains(t, early.draw(io.Discard), "do not explain")

	outside := overlappingReadsSolved()
	outside.ops[2].point = 100
	assert.ErrorContains(t, outside.draw(io.Discard), "outside its bar")
}
