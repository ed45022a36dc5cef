//go:build !early

package main

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/util/testdir"
)

func TestAnExpectedRunWritesLittleIfCited(t *testing.T) {
	linesWritten := func(flags ...string) int {
		file := filepath.Join(t.TempDir(), "history.jsonl")
		require.Equal(t, exitDone, run(append([]string{"sim", "-column", "05", "-out", file}, flags...)))
		return strings.Count(testdir.Text(t, file), "\n")
	}
	assert.Equal(t, 1, linesWritten("-cited"), "no finding cites an operation, so there is only the header")
	assert.Greater(t, linesWritten(), 1)
}
