package judge

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"zeyrho/harness/judge/stages"
	"zeyrho/harness/util/admission"
)

// This file decides when each test starts, and which tests run side by side.

// lane is a kind of test. Each lane has a limit of its own, since a test of one kind may take ten times as much of
// the machine as a test of the other.
type lane int

const (
	oneServer lane = iota
	manyNodes      // three or more
)

// laneLimits says how many tests of each lane may run at once, on a machine that keeps up.
var laneLimits = map[lane]int{oneServer: 8, manyNodes: 7}

func (test placedTest) lane() lane {
	if test.Topology != nil {
		return manyNodes
	}
	return oneServer
}

// mostNodes returns the largest number of nodes that one of the tests must have at once.
func mostNodes(tests []placedTest) int {
	const inAScript = 6 // it starts its own: six machines, or three groups of one and a shard map of three
	most := 1
	for _, test := range tests {
		if test.Kind == stages.Script {
			most = max(most, inAScript)
		} else if test.Topology != nil {
			most = max(most, test.Topology.Nodes)
		}
	}
	return most
}

// schedule knows which tests are waiting and which are running. It is not safe for concurrent use.
type schedule struct {
	tests            []placedTest
	waiting, running []int // indexes into tests; waiting is in the order of the starts
}

func newSchedule(tests []placedTest) *schedule {
	s := &schedule{tests: tests}
	for i := range tests {
		s.waiting = append(s.waiting, i)
	}
	slices.SortStableFunc(s.waiting, func(a, b int) int {
		return cmp.Or(cmp.Compare(tests[a].wave(), tests[b].wave()), cmp.Compare(tests[a].turn(), tests[b].turn()))
	})
	return s
}

// wave groups the tests by urgency. No test starts while a test of an earlier wave is still waiting.
// A planned failure starts with the older tests, or it would have to run by itself at the end.
func (test placedTest) wave() urgency { return min(test.urgency, older) }

// turn is the order of the starts within a wave. It keeps the machine busy to the end.
type turn int

const (
	aloneFirst turn = iota // in the middle, a test that runs alone would wait for the others on a half-idle machine
	long
	ordinary
	busy // it uses whatever the machine has left, and so it makes up for the last clusters, which mostly wait
	aloneLast
)

func (test placedTest) turn() turn {
	switch {
	case test.exclusive && test.wave() < older:
		return aloneFirst
	case test.exclusive:
		return aloneLast
	case test.Traits.TakesLong:
		return long
	case test.Traits.StartsMany:
		return busy
	}
	return ordinary
}

// run calls jobs[i] when it is the turn of test i and the machine can take another test. It calls beforeStart
// before each, and returns when all have returned.
func (s *schedule) run(ctx context.Context, jobs []func(), beforeStart func()) {
	gate := admission.NewTestGate(len(jobs))
	ended := make(chan int, len(jobs))
	var running sync.WaitGroup
	defer running.Wait()
	for len(s.waiting) > 0 {
		gate.Enter(ctx)
		beforeStart()
		for len(ended) > 0 {
			s.end(<-ended)
		}
		i, ok := s.startNext()
		if !ok {
			gate.Leave()
			s.end(<-ended)
			continue
		}
		running.Go(func() {
			defer gate.Leave()
			jobs[i]()
			ended <- i
		})
	}
}

// startNext returns a test that may start now, and counts it as running. It may overtake a test of its own
// wave that must wait, unless that test runs alone.
func (s *schedule) startNext() (i int, ok bool) {
	for place, i := range s.waiting {
		test := s.tests[i]
		if test.wave() != s.tests[s.waiting[0]].wave() {
			break
		}
		if s.hasRoomFor(test) {
			s.waiting, s.running = slices.Delete(s.waiting, place, place+1), append(s.running, i)
			return i, true
		}
		if test.exclusive {
			break
		}
	}
	return 0, false
}

func (s *schedule) hasRoomFor(test placedTest) bool {
	inLane := 0
	for _, i := range s.running {
		other := s.tests[i]
		if test.exclusive || other.exclusive {
			return false
		}
		if other.lane() == test.lane() {
			inLane++
		}
	}
	return inLane < laneLimits[test.lane()]
}

// end notes that test i is no longer running.
func (s *schedule) end(i int) {
	s.running = slices.DeleteFunc(s.running, func(other int) bool { return other == i })
}
