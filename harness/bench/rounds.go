package bench

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"time"

	"zeyrho/harness/util/slicesx"
)

// Numbers are a side's results in one round, or the medians over all its rounds. A number that was
// not measured is 0.
type Numbers struct {
	NsPerOp          float64 `json:"ns_per_op,omitempty"`
	AllocsPerOp      float64 `json:"allocs_per_op,omitempty"`
	PerSecond        float64 `json:"requests_per_second,omitempty"`
	P50              float64 `json:"p50_ms,omitempty"`
	P99              float64 `json:"p99_ms,omitempty"`
	WritesPerSync    float64 `json:"writes_per_sync,omitempty"`
	RecordsPerSecond float64 `json:"records_per_second,omitempty"`
	PeakBytes        float64 `json:"peak_bytes,omitempty"`
	DiskBytes        float64 `json:"disk_bytes,omitempty"`
	SentBytes        float64 `json:"sent_bytes,omitempty"`
	SecondsPerSecond float64 `json:"seconds_per_second,omitempty"` // simulated seconds per real second
	OpsPerSecond     float64 `json:"ops_per_second,omitempty"`     // operations per simulated second
}

// side is one of the programs that are compared.
type side struct {
	name string
	take take
}

// take measures for about the given length of time.
type take func(ctx context.Context, length time.Duration) Numbers

// sample measures once.
func (s side) sample(ctx context.Context, length time.Duration) (n Numbers, err error) {
	defer catch(&err)
	return s.take(ctx, length), ctx.Err()
}

// unit is what a comparison counts: the quantity in its ratio, and how that is measured.
type unit struct {
	of   string // its name in reports
	size func(Numbers) float64
	pace
}

// pace is the number of rounds in a comparison and the time each side runs per round.
//
// Many short rounds are better than a few long ones: the two sides of a round are closer together,
// and more rounds pass undisturbed. Servers need longer rounds than loops do, so that each of their
// many clients gets its turn.
type pace struct {
	rounds int
	length time.Duration // only an estimate if a side does one thing, however long it takes
	cold   bool          // if set, every sample starts a new program, so there are no warm-up rounds
}

var (
	operations = unit{"time", nsPerOp, pace{rounds: 21, length: 50 * time.Millisecond, cold: true}}
	pauses     = unit{"time", nsPerOp, pace{rounds: 5, length: 100 * time.Millisecond, cold: true}} // each round first builds a large map
	requests   = unit{"throughput", perSecond, pace{rounds: 41, length: 100 * time.Millisecond}}
	shared     = unit{"throughput", perSecond, pace{rounds: 21, length: 100 * time.Millisecond}} // involves several processes; there are many such comparisons
	clusters   = unit{"throughput", perSecond, pace{rounds: 11, length: time.Second}}            // each takes a while to get going again
	waits      = unit{"latency", func(n Numbers) float64 { return n.P50 }, requests.pace}
	records    = unit{"throughput", func(n Numbers) float64 { return n.RecordsPerSecond }, pace{rounds: 7, length: 300 * time.Millisecond, cold: true}}
	seconds    = unit{"throughput", func(n Numbers) float64 { return n.SecondsPerSecond }, pace{rounds: 5, length: time.Second, cold: true}}
	peak       = unit{"memory", func(n Numbers) float64 { return n.PeakBytes }, pace{rounds: 5, length: 400 * time.Millisecond, cold: true}}
	restarts   = unit{"time", nsPerOp, pace{rounds: 5, length: 400 * time.Millisecond, cold: true}}
	joins      = unit{"time", nsPerOp, pace{rounds: 3, length: time.Second, cold: true}}
)

func nsPerOp(n Numbers) float64   { return n.NsPerOp }
func perSecond(n Numbers) float64 { return n.PerSecond }

const (
	// warmUps is how many rounds are thrown away at the beginning.
	warmUps = 4
	// fewest is the minimum number of rounds if time runs out.
	fewest = 11
)

// takeTurns measures all sides in rounds and returns each side's samples. Every round begins with a
// different side, so that going second costs them all the same. If the machine is so busy that
// rounds take much longer than planned, there are fewer rounds.
func (b *bench) takeTurns(ctx context.Context, p pace, sides []side) [][]Numbers {
	if b.Full {
		p.rounds, p.length = 3*p.rounds, 2*p.length
	}
	samples := make([][]Numbers, len(sides))
	warm := warmUps
	if p.cold {
		warm = 0
	}
	planned := p.length * time.Duration(len(sides)*(warm+p.rounds))
	end := time.Now().Add(planned * 5 / 4)
	for round := range warm + p.rounds {
		if round >= warm+fewest && time.Now().After(end) {
			break
		}
		b.Progress(round, warm+p.rounds, b.doing)
		for i := range sides {
			at := (round + i) % len(sides)
			n, err := sides[at].sample(ctx, p.length)
			if err != nil {
				must(fmt.Errorf("%s: %w", sides[at].name, err))
			}
			if round >= warm {
				samples[at] = append(samples[at], n)
			}
		}
	}
	return samples
}

// medians returns the median of each number.
func medians(all []Numbers) (m Numbers) {
	out := reflect.ValueOf(&m).Elem()
	for i := range out.NumField() {
		values := slicesx.Map(all, func(n Numbers) float64 { return reflect.ValueOf(n).Field(i).Float() })
		out.Field(i).SetFloat(median(values))
	}
	return m
}

// median returns the middle value, or the mean of the two middle values.
func median(values []float64) float64 {
	sorted := slices.Sorted(slices.Values(values))
	return (sorted[(len(sorted)-1)/2] + sorted[len(sorted)/2]) / 2
}
