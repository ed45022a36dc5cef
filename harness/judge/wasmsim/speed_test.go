package wasmsim

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// BenchmarkStage07 reports how many simulated seconds pass in a real one, on one core.
func BenchmarkStage07(b *testing.B) {
	compiled, err := Compile(b.Context(), "../../../solutions/from-scratch/07", b.TempDir())
	require.NoError(b, err)
	p, err := loadProgram(b.Context(), compiled.folder)
	require.NoError(b, err)

	var simulated time.Duration
	seed := uint64(0)
	for b.Loop() {
		seed++
		simulated += p.run(Job{Stage: 7, Seed: seed}, &resumeMarker{make([]byte, resumeMarkerSize)}).Simulated
	}
	b.ReportMetric(simulated.Seconds()/b.Elapsed().Seconds(), "×real-time")
}
