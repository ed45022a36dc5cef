package judge

import "slices"

// This file decides which tests run side by side.

// lane is a kind of test. Each lane has a limit of its own, since a test of one kind may take ten times as much of
// the machine as a test of another.
type lane int

const (
	oneServer  lane = iota
	cluster         // three nodes or more, which mostly wait for elections
	manyStarts      // as many nodes as the machine can serve, one start after another
)

// laneLimits says how many tests of each lane may run at once.
var laneLimits = map[lane]int{oneServer: 8, cluster: 6, manyStarts: 2}

func (test placedTest) lane() lane {
	switch {
	case test.Traits.StartsMany:
		return manyStarts
	case test.Topology != nil:
		return cluster
	}
	return oneServer
}

// schedule knows which tests are waiting and which are running. It is not safe for concurrent use.
type schedule struct {
	tests            []placedTest
	waiting, running []int // indexes into tests; waiting is in the order of startOrder
}

// startNext returns a test that may start now, and counts it as running. It may overtake a test that must
// wait, unless that test is urgent or runs alone.
func (s *schedule) startNext() (i int, ok bool) {
	for place, i := range s.waiting {
		test := s.tests[i]
		if s.hasRoomFor(test) && !s.yieldsToClusters(test) {
			s.waiting, s.running = slices.Delete(s.waiting, place, place+1), append(s.running, i)
			return i, true
		}
		if test.isUrgent || test.exclusive {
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

// fewClusters is how many clusters may run beside a test with many starts.
const fewClusters = 3

// yieldsToClusters reports whether test must wait for clusters to end. A test with many starts keeps every processor
// busy. That slows a cluster badly, whose every request passes through a dozen threads. So it lets most clusters go
// first, up to the next test that runs alone.
func (s *schedule) yieldsToClusters(test placedTest) bool {
	if test.lane() != manyStarts || test.isUrgent || test.exclusive {
		return false
	}
	left := 0
	for _, i := range slices.Concat(s.running, s.waiting) {
		if s.tests[i].exclusive {
			break
		}
		if s.tests[i].lane() == cluster {
			left++
		}
	}
	return left > fewClusters
}

// end notes that test i is no longer running.
func (s *schedule) end(i int) {
	s.running = slices.DeleteFunc(s.running, func(other int) bool { return other == i })
}

// dropAfter makes sure that no test starts whose verdict would be printed after that of test i.
func (s *schedule) dropAfter(i int) {
	s.waiting = slices.DeleteFunc(s.waiting, func(other int) bool { return other > i })
}
