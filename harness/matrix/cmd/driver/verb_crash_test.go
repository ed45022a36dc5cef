package main

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/matrix/engines/crash"
)

func TestAPlanThatFailsIsReplayedFromItsFile(t *testing.T) {
	c := config{seed: 1, what: "lying-sync", sync: crash.Batchwise, shrink: true}
	var out bytes.Buffer
	assert.ErrorAs(t, runCrash(c, &out), &violation{})
	var first, again crash.Report
	require.NoError(t, json.Unmarshal(out.Bytes(), &first))
	text, err := json.Marshal(first.Plan)
	require.NoError(t, err)
	c.plan = filepath.Join(t.TempDir(), "plan.json")
	require.NoError(t, os.WriteFile(c.plan, text, 0o644))
	out.Reset()
	assert.ErrorAs(t, runCrash(c, &out), &violation{})
	require.NoError(t, json.Unmarshal(out.Bytes(), &again))
	assert.Equal(t, first.Reason, again.Reason)
	assert.Equal(t, first.Narrative, again.Narrative)
}
