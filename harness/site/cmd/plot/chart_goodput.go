package main

import (
	"fmt"

	"zeyrho/harness/util/slicesx"
)

// overload records how step 04's queue fared with a simulated disk and clients that retry. For the
// first seconds there were as many clients as it can serve, then several times as many, and then
// the original number again.
type overload struct {
	Rush               float64 // the factor by which the number of clients rose
	From, To, End      float64 // seconds
	Bounded, Unbounded []second
}

// second is what happened in one second. At is the middle of that second.
type second struct {
	At, Came, Served float64
	Queued           float64 // the queue's peak size, in MiB
}

// goodput draws what a store does for its clients before, during and after a rush, with and without
// a bounded queue.
func goodput(o overload) (picture, error) {
	over := func(all []second, y func(second) float64) []point {
		return slicesx.Map(all, func(s second) point { return point{s.At, y(s)} })
	}
	served, queued := func(s second) float64 { return s.Served }, func(s second) float64 { return s.Queued }
	clients := []line{
		{name: "clients that come", class: "c", points: over(o.Bounded, func(s second) float64 { return s.Came })},
		{name: "served, bounded", class: "a", points: over(o.Bounded, served)},
		{name: "served, unbounded", class: "b", points: over(o.Unbounded, served)},
	}
	queues := []line{
		{name: "bounded queue", class: "a", points: over(o.Bounded, queued)},
		{name: "unbounded queue", class: "b", points: over(o.Unbounded, queued)},
	}
	_, most := extent(queues)
	return picture{
		title: "Clients that are served while they wait, and the bytes in the queue, before, during and after an overload",
		panels: []panel{
			upTo("Clients per second", clients),
			{title: "MiB in the queue", y: axis{log: true, ticks: powers(10, 0.1, most)}, lines: queues},
		},
		x:    axis{label: fmt.Sprintf("seconds (shaded: %g times as many clients come)", o.Rush), ticks: []float64{0, o.From, o.To, o.End}},
		band: &band{o.From, o.To},
	}, nil
}
