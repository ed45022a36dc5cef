package election_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/script"
	"zeyrho/steps/07-failover/store"
)

// BenchmarkFailover reports how much virtual time a failover of three nodes takes, over 1,000 seeds.
func BenchmarkFailover(b *testing.B) {
	for _, delay := range []time.Duration{time.Millisecond, 10 * time.Millisecond} {
		b.Run(fmt.Sprint("delay=", delay), func(b *testing.B) {
			took := make([]time.Duration, 1000)
			for b.Loop() {
				for seed := range took {
					took[seed] = failover(b, uint64(seed), delay)
				}
			}
			slices.Sort(took)
			b.ReportMetric(float64(took[499].Milliseconds()), "median-ms")
			b.ReportMetric(float64(took[989].Milliseconds()), "p99-ms")
		})
	}
}

// failover returns the time from a leader's crash until its successor has committed an entry. Every
// message takes delay.
func failover(b *testing.B, seed uint64, delay time.Duration) time.Duration {
	w := newCluster(3, store.Config{})
	require.NoError(b, w.StartAll())
	for range 3 {
		w.Settle()
	}
	for _, m := range w.Members {
		m.Random = rand.New(rand.NewPCG(seed, uint64(m.ID)))
	}
	hop := func() {
		messages := w.InFlight
		w.InFlight = nil
		w.Pass(delay)
		for _, m := range messages {
			w.Arrive(m)
		}
	}

	crash := w.Now + time.Duration(100+seed%50)*time.Millisecond // anywhere between two heartbeats
	for w.Now < crash {
		hop()
	}
	w.Stop(w.Members[0], script.Kept)
	began := w.Now
	for l := w.Leader(); l == nil || l.Log.At(l.CommitIndex).Term != l.Term; l = w.Leader() {
		hop()
	}
	return w.Now - began
}
