package judge

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/internal/judge/part"
	"zeyrho/harness/internal/judge/stages"
)

func newSchedule(t *testing.T, o options) *schedule {
	o.outputDir = t.TempDir()
	tests := o.byUrgency(o.tests())
	return &schedule{tests: tests, waiting: o.startOrder(tests)}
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
		s := newSchedule(t, o)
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
	}
}

func TestNoOlderTestStartsBeforeThoseOfThePart(t *testing.T) {
	s := newSchedule(t, options{step: stages.Last, part: part.Members})
	play(t, s, 1, func(i int) {
		isOfPart := func(other int) bool { return s.tests[other].Traits.IsScript }
		if level := s.tests[i].level; 1 < level && level <= stages.Last {
			assert.False(t, slices.ContainsFunc(s.waiting, isOfPart), s.tests[i].Name)
		}
	})
}

func TestTestsThatStartManyNodesWaitForMostClusters(t *testing.T) {
	s := newSchedule(t, options{step: stages.Last})
	play(t, s, 1, func(i int) {
		isOther := func(other int) bool { return s.tests[other].lane() != cluster }
		if s.tests[i].lane() == manyStarts {
			clusters := slices.DeleteFunc(slices.Concat(s.running, s.waiting), isOther)
			assert.LessOrEqual(t, len(clusters), fewClusters, s.tests[i].Name)
		}
	})
}

func TestAfterAFailureOnlyEarlierTestsStart(t *testing.T) {
	s := newSchedule(t, options{step: stages.Last})
	names := namesOf(s.tests)
	s.dropAfter(slices.Index(names, "one-map"))
	var started []string
	play(t, s, 1, func(i int) { started = append(started, names[i]) })
	assert.Contains(t, started, "rules")
	assert.NotContains(t, started, "all-die")
}
