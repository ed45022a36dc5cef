package bench

import (
	"context"
	"slices"
	"time"

	"zeyrho/harness/bench/clients"
)

// load returns a take in which n clients ask at the same time. Each sends its next request when the
// previous one has been answered. So a slow server also gets fewer requests, as it would from
// people who wait.
func (b *bench) load(n int, ask clients.Ask) take {
	return func(ctx context.Context, length time.Duration) Numbers {
		return summary(got(clients.Take(ctx, b.keys, ask, n, length)))
	}
}

// summary turns the requests' times into a rate and two percentiles.
func summary(a clients.Answer) Numbers {
	n := len(a.Latencies)
	if n == 0 {
		return Numbers{}
	}
	slices.Sort(a.Latencies)
	return Numbers{
		PerSecond: float64(n) / a.Took.Seconds(),
		P50:       milliseconds(a.Latencies[n/2]),
		P99:       milliseconds(a.Latencies[n*99/100]),
	}
}

func milliseconds(d time.Duration) float64 { return d.Seconds() * 1000 }
