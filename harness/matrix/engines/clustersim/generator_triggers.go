package clustersim

import (
	"maps"
	"slices"
	"strings"
	"sync"
)

// rehearsals is how many runs it takes to learn which events a scenario has.
const rehearsals = 4

// discoveredEvents holds the result of discoverEvents, as a func() []string, for each scenario and column.
var discoveredEvents sync.Map

// discoverEvents returns the events that occur in the plans that stage draws. It finds them by running a
// few such plans, always the same ones.
func discoverEvents(scenario, column string, stage func(*generator)) []string {
	events, _ := discoveredEvents.LoadOrStore([2]string{scenario, column}, sync.OnceValue(func() []string {
		occurred := map[string]bool{starts: true} // so that there is one, even if every run fails at once
		for seed := range uint64(rehearsals) {
			g := newGenerator(scenario, column, seed)
			stage(g)
			maps.Copy(occurred, eventsOf(g.done()))
		}
		return slices.Sorted(maps.Keys(occurred))
	}))
	return events.(func() []string)()
}

// eventsOf returns the events that occur during the faults of p. It does not judge the run: a bug
// that shows here shows in the scenario's own runs, too.
func eventsOf(p Plan) map[string]bool {
	w := newWorld(&p, false)
	w.occurred = map[string]bool{}
	if spins := w.watch(w.run); spins != "" {
		return nil
	}
	for _, c := range w.clients {
		c.quit()
	}
	return w.occurred
}

// withTriggeredFaults draws a plan with stage, which must keep the cluster busy, and adds faults that wait for
// events. Every kind of event is equally likely, however rarely it occurs. Each pair of an event and
// a fault is set several times, so that it meets the cluster in several states.
func (g *generator) withTriggeredFaults(stage func(*generator), pairs int) {
	stage(g)
	events := discoverEvents(g.Scenario, g.Column, stage)
	for _, event := range events {
		if strings.HasPrefix(event, sends) && g.rng.IntN(2) == 0 {
			g.burst(event, atMessage[g.rng.IntN(len(atMessage))])
		}
	}
	for range pairs {
		event := events[g.rng.IntN(len(events))]
		spec := g.response(event)
		for range 1 + g.rng.IntN(spec.most) {
			f := g.fault(spec)
			f.At = Span(g.between(0, g.Times.Faults.time()*3/4))
			f.When = Trigger{Event: event, Nth: 1 + g.rng.IntN(2)}
			if f.Kind == Cut {
				f.Node, f.To = peer, self
			}
			if !strings.HasPrefix(event, aboutTo) && g.rng.IntN(3) == 0 {
				f.When.Delay = Span(g.between(ms, 5*ms))
			}
			g.Faults = append(g.Faults, f)
		}
	}
}

// burst lets a fault strike several messages of one kind in a row. A cluster shrugs off most such
// faults, so a run can have many.
func (g *generator) burst(event string, spec faultSpec) {
	at := Span(g.between(0, g.Times.Faults.time()/2))
	for n := range 1 + g.rng.IntN(spec.most) {
		f := g.fault(spec)
		f.At, f.When = at, Trigger{Event: event, Nth: n + 1}
		g.Faults = append(g.Faults, f)
	}
}

// response draws the kind of fault that follows an event, and its victim.
func (g *generator) response(event string) faultSpec {
	choices := atNode
	switch {
	case strings.HasPrefix(event, aboutTo):
		choices = atDisk
	case Trigger{Event: event}.aboutMessage():
		choices = slices.Concat(atNode, atLink)
	}
	spec := choices[g.rng.IntN(len(choices))]
	if spec.who == self && g.rng.IntN(5) == 0 {
		spec.who = leader
	}
	return spec
}

// The faults that may follow any event, a disk operation, a message that is sent, and any message.
var (
	atNode = []faultSpec{
		{kind: Kill, who: self, most: 3, length: span(ms, 300*ms)},
		{kind: Power, who: self, most: 3, length: span(ms, 300*ms), ops: 8},
		{kind: Pause, who: self, most: 3, length: span(100*ms, 1200*ms)},
		{kind: Deaf, who: self, most: 3, length: span(100*ms, 1500*ms)},
		{kind: Mute, who: self, most: 3, length: span(100*ms, 1200*ms)},
		{kind: Split, who: self, most: 3, size: [2]int{1, 2}, length: span(100*ms, 1500*ms)},
		{kind: SlowDisk, who: self, most: 1, size: [2]int{20, 50}, length: span(500*ms, 3*sec)},
		{kind: DiskFull, who: self, most: 2, length: span(100*ms, sec)},
		{kind: DiskGone, who: self, most: 1, length: span(ms, 300*ms)},
		{kind: HandOver, who: leader, most: 3},
	}
	atDisk = []faultSpec{
		{kind: Power, who: self, most: 6, length: span(ms, 100*ms)},
		{kind: Power, who: self, most: 6, length: span(ms, 100*ms), ops: 8},
		{kind: Kill, who: self, most: 4, length: span(ms, 100*ms), ops: 8},
		{kind: DiskError, who: self, most: 3, size: [2]int{1, 2}, ops: 4},
		{kind: FailedSync, who: self, most: 3, size: [2]int{1, 4}},
		{kind: ShortWrite, who: self, most: 3, size: [2]int{1, 4}},
	}
	atMessage = []faultSpec{
		{kind: Drop, most: 4},
		{kind: Repeat, most: 12, length: span(0, ms)},
		{kind: Repeat, most: 12, length: span(10*ms, 2*sec)},
		{kind: Hold, most: 6, length: span(10*ms, 2*sec)},
	}
	atLink = []faultSpec{
		{kind: Cut, most: 3, length: span(100*ms, 1500*ms)},
		{kind: Power, who: peer, most: 3, length: span(ms, 300*ms), ops: 8},
		{kind: Pause, who: peer, most: 3, length: span(100*ms, 1200*ms)},
	}
)
