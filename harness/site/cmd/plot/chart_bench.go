package main

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"zeyrho/harness/bench"
	"zeyrho/harness/util/slicesx"
)

// lineOf returns the line for the side with the given index.
func lineOf(s bench.Series, side int, l line, y func(bench.Side) float64) line {
	l.dots = true
	l.points = slicesx.Map(s.Places, func(p bench.Place) point { return point{float64(p.At), y(p.Sides[side])} })
	return l
}

// checkSeries checks that s is a series of the right quantity, with one side for each of the
// picture's lines.
func checkSeries(s bench.Series, of string, sides int) error {
	if s.Of != of || len(s.Places) == 0 {
		return errors.New("it has no points, or they are of something else")
	}
	for _, p := range s.Places {
		if len(p.Sides) != sides {
			return fmt.Errorf("there are %d sides at %d, and not %d", len(p.Sides), p.At, sides)
		}
	}
	return nil
}

// groupCommit draws how much writes gain by sharing a sync.
func groupCommit(s bench.Series) (picture, error) {
	return moreClients(s, "Throughput and latency of durable writes against the number of clients, with group commit and with a sync for every write",
		line{name: "group commit", class: "a"},
		line{name: "one sync per write", class: "b"})
}

// acks draws what a stronger acknowledgement costs.
func acks(s bench.Series) (picture, error) {
	return moreClients(s, "Throughput and latency of writes to step 04 and to three nodes of step 05, against the number of clients, by what an acknowledgement means",
		line{name: "step 04, one server", class: "c"},
		line{name: "-acks async", class: "d"},
		line{name: "-acks majority", class: "a"},
		line{name: "-acks all", class: "b"})
}

func moreClients(s bench.Series, title string, styles ...line) (picture, error) {
	if err := checkSeries(s, "clients", len(styles)); err != nil {
		return picture{}, err
	}
	var rates, waits []line
	for i, l := range styles {
		rates = append(rates, lineOf(s, i, l, func(one bench.Side) float64 { return one.PerSecond }))
		waits = append(waits, lineOf(s, i, l, func(one bench.Side) float64 { return one.P50 }))
	}
	low, high := extent(waits)
	return picture{
		title: title,
		panels: []panel{
			upTo("Writes per second", rates),
			{title: "Latency in milliseconds, p50", y: axis{log: true, ticks: powers(2, low, high)}, lines: waits},
		},
		x: axis{label: "clients that write at the same time", log: true, ticks: powers(2, 1, float64(s.Places[len(s.Places)-1].At))},
	}, nil
}

// upTo returns a panel that begins at zero and has room for all lines.
func upTo(title string, lines []line) panel {
	_, top := extent(lines)
	return panel{title: title, y: axis{ticks: fromZero(top)}, lines: lines}
}

// growth draws how a store changes as more and more is written to it.
func growth(s bench.Series) (picture, error) {
	if err := checkSeries(s, "writes", 4); err != nil {
		return picture{}, err
	}
	// both draws steps 05 and 06, whose sides are at the indexes first and first+1.
	both := func(title string, first int, y func(bench.Side) float64) panel {
		return upTo(title, []line{
			lineOf(s, first, line{name: "step 05", class: "b"}, y),
			lineOf(s, first+1, line{name: "step 06", class: "a"}, y),
		})
	}
	seconds := func(one bench.Side) float64 { return one.NsPerOp / 1e9 }
	return picture{
		title: "Bytes on the disk, the time to restart and the time for a new node to join, after more and more writes to the same thousand keys, for steps 05 and 06",
		panels: []panel{
			both("MiB on the disk", 0, func(one bench.Side) float64 { return one.DiskBytes / (1 << 20) }),
			both("Seconds until a restart has applied everything", 0, seconds),
			both("Seconds until a new node holds everything", 2, seconds),
		},
		x: axis{label: "writes, all to the same thousand keys", ticks: fromZero(float64(s.Places[len(s.Places)-1].At))},
	}, nil
}

// failover draws how long nobody could write after a leader died.
func failover(s bench.Scoreboard) (picture, error) {
	styles := []line{{class: "a"}, {class: "d"}, {class: "b"}, {class: "c"}}
	if len(s.Designs) != len(styles) {
		return picture{}, fmt.Errorf("there are %d designs, and not %d", len(s.Designs), len(styles))
	}
	var longest float64
	for _, d := range s.Designs {
		if len(d.Pauses) == 0 {
			return picture{}, errors.New("nobody has died")
		}
		longest = max(longest, slices.Max(d.Pauses))
	}
	x := axis{label: "seconds since the leader was killed", ticks: fromZero(longest)}
	for i, d := range s.Designs {
		l := &styles[i]
		l.name = strings.Replace(d.Name, "control plane, ", "plane, ", 1)
		l.points = resumed(d.Pauses, x.ticks[len(x.ticks)-1])
	}
	return picture{
		title:  "The share of leader deaths after which writes had resumed, against time, for an election and for the three modes of the control plane",
		panels: []panel{{title: "Deaths after which writes have resumed, %", y: axis{ticks: fromZero(100)}, lines: styles}},
		x:      x,
	}, nil
}

// resumed returns a staircase that shows what percentage of the pauses is over at each moment, up
// to end.
func resumed(pauses []float64, end float64) []point {
	points := []point{{0, 0}}
	share := 0.0
	for i, p := range slices.Sorted(slices.Values(pauses)) {
		points = append(points, point{p, share})
		share = 100 * float64(i+1) / float64(len(pauses))
		points = append(points, point{p, share})
	}
	return append(points, point{end, share})
}
