package main

import (
	"bytes"
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/matrix/driverout"
)

// reportOf runs a verb that prints JSON.
func reportOf(t *testing.T, into any, args ...string) error {
	t.Helper()
	c, err := parse(args[0], args[1:])
	require.NoError(t, err)
	var out bytes.Buffer
	failure := verbs()[args[0]](c, &out)
	require.NoError(t, json.Unmarshal(out.Bytes(), into), failure)
	return failure
}

func TestAStoreKeepsItsPromisesWhileItsDiskHangs(t *testing.T) {
	seen := 0
	for _, what := range []string{"errors", "loop", "overload", "sharing"} {
		var findings driverout.Held
		require.NoError(t, reportOf(t, &findings, "held", "-what", what))
		for _, f := range findings {
			require.True(t, f.OK, f.Text)
			seen++
		}
	}
	require.Len(t, heldTests(), seen)
}

func TestAStoreThatIsFilledForMonthsIsReadAsAWhole(t *testing.T) {
	var f driverout.Fill
	require.NoError(t, reportOf(t, &f, "fill", "-dir", t.TempDir(), "-ops", "5000", "-clients", "50"))
	require.Equal(t, driverout.Fill{Writes: 5000, Keys: fillKeys, Live: f.Live, Entries: 5001}, f)
	require.InDelta(t, 100*fillKeys, f.Live, 10*fillKeys)
	require.Error(t, runFill(config{dir: "x", ops: 10, clients: 1}, nil), "fewer writes than there are keys")
}
