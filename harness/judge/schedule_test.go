package judge

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/judge/course"
	"zeyrho/harness/judge/stages"
)

func scheduleOf(t *testing.T, o options) *schedule {
	o.outputDir = t.TempDir()
	tests := o.byUrgency(o.tests())
	tests[0].exclusive = true
	return newSchedule(tests)
}

// play runs a schedule to its end, with tests that end in a random order. It calls started for each test.
func play(t *testing.T, s *schedule, seed uint64, started func(i int)) {
	rng := rand.New(rand.NewPCG(seed, 0))
	for len(s.waiting) > 0 {
		if i, ok := s.startNext(); ok {
			started(i)
			continue
		}
		require.NotEmpty(t, s.running, "tests are waiting for nothing")
		s.end(s.running[rng.IntN(len(s.running))])
	}
}

func TestEveryTestStartsOnceAndWithinItsLimit(t *testing.T) {
	for seed, o := range everyChoice() {
		s := scheduleOf(t, o)
		all := slices.Clone(s.waiting)
		var started []int
		play(t, s, uint64(seed), func(i int) {
			started = append(started, i)
			inLane := map[lane]int{}
			for _, other := range s.running {
				test := s.tests[other]
				inLane[test.lane()]++
				assert.LessOrEqual(t, inLane[test.lane()], laneLimits[test.lane()])
				assert.False(t, test.exclusive && len(s.running) > 1, "%s has company", test.Name)
			}
		})
		assert.ElementsMatch(t, all, started)
		assert.Equal(t, 0, started[0], "the first test compiles the store")
	}
}

func TestNoOlderTestStartsBeforeThoseOfThePart(t *testing.T) {
	s := scheduleOf(t, options{step: stages.Last, part: course.Members})
	play(t, s, 1, func(i int) {
		isOfPart := func(other int) bool { return s.tests[other].Kind == stages.Script }
		if level := s.tests[i].level; 1 < level && level <= stages.Last {
			assert.False(t, slices.ContainsFunc(s.waiting, isOfPart), s.tests[i].Name)
		}
	})
}

// startsOf returns the names of the tests in the order of their starts.
func startsOf(t *testing.T, s *schedule) (names []string) {
	play(t, s, 1, func(i int) { names = append(names, s.tests[i].Name) })
	return names
}

func TestLongTestsStartFirstAndTheBusiestLast(t *testing.T) {
	names := startsOf(t, scheduleOf(t, options{step: stages.Last, part: course.Members}))
	assert.Equal(t, []string{"hello", "baseline", "replace-all", "churn", "spare-disks"}, names[:5])
	assert.Less(t, slices.Index(names, "crash-points"), slices.Index(names, "multi-key"))
	assert.Equal(t, []string{"rules", "contention"}, names[len(names)-2:])
}

func TestTheRulesOfTheNewestStageWaitForNoLongTest(t *testing.T) {
	for step := 5; step < stages.Last; step++ {
		assert.Equal(t, []string{"hello", "baseline", "rules"}, startsOf(t, scheduleOf(t, options{step: step}))[:3])
	}
}

// Only a cluster that has run shows whether the store's messages can be read, and so whether it may have five nodes.
func TestFiveNodesStartAfterAnotherClusterHasEnded(t *testing.T) {
	for step := stages.Last - 1; step <= stages.Last; step++ {
		s := scheduleOf(t, options{step: step})
		clustersStarted, checked := 0, false
		play(t, s, 1, func(i int) {
			if s.tests[i].NeedsReadableMessages() {
				assert.GreaterOrEqual(t, clustersStarted, laneLimits[manyNodes], "stage %d", step)
				checked = true
			}
			if s.tests[i].lane() == manyNodes {
				clustersStarted++
			}
		})
		assert.True(t, checked)
	}
}
