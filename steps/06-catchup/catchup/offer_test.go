package catchup_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/script"
	"zeyrho/steps/06-catchup/catchup"
)

func TestOnlyALeaderOffersItsSnapshotToAFollowerThatIsBehind(t *testing.T) {
	w := atRest(2, 1, 0)
	n1 := w.Members[0]
	w.Turn(n1, script.Fill(1, 1)...)
	w.InFlight = nil
	n1.Log.CutFront(n1.LastApplied)
	require.NoError(t, w.Do(script.Line{Words: strings.Fields("pass until n1 sends n2 AppendEntries")}))
	heartbeat, _ := w.Take(1, 2, false)
	w.Arrive(heartbeat)
	refusal, _ := w.Take(2, 1, false)

	w.Arrive(refusal)
	offer, _ := w.Take(1, 2, false)
	require.IsType(t, catchup.SnapshotOffer{}, offer.Body)

	w.InFlight = nil
	w.Turn(n1, n1.Replication.StepDown, refusal)
	require.Empty(t, w.InFlight)
}
