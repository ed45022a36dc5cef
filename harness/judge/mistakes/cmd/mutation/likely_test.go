package main

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/judge/course"
	"zeyrho/harness/judge/mistakes/mutant"
)

var shards = mutant.Subject{Part: course.Shards}

func TestTheLikelyTestsExist(t *testing.T) {
	stage, err := mutant.Subject{}.Original("../../../../..")
	require.NoError(t, err)
	for file, names := range likelyTests {
		assert.Contains(t, stage, file)
		for _, name := range names {
			assert.Contains(t, namesOf(tests(mutant.Subject{})), name)
		}
	}
}

func TestAFullRunOfAPartAsksAllItsTasks(t *testing.T) {
	for _, subject := range mutant.Parts() {
		require.NotEmpty(t, partTests(subject), subject)
	}
	assert.Equal(t, []string{"-part", "shards", "-scenario", "1-10"}, testFlags(shards, allTests))
	assert.Equal(t, []string{"-part", "shards", "-scenario", "moves"}, testFlags(shards, "moves"))
	assert.Equal(t, []string{"-stage", "8", "-scenario", ""}, testFlags(mutant.Subject{}, allTests))
}

func TestAMutantFirstGetsTheTestsThatFoundItsNeighbours(t *testing.T) {
	m := mutant.Mutant{Name: "session.go f: a -> b", File: "session.go"}
	unordered := singleTests(shards, m, nil)
	assert.Equal(t, "wrong-group", unordered[0])
	assert.Equal(t, []string{"hello", "lost-reply"}, unordered[len(partTests(shards)):])

	ordered := singleTests(shards, m, map[string]string{
		m.Name:                 "hello",
		"session.go f: c -> d": "moves",
		"session.go g: a -> b": "bad-steps",
		"session.go g: c -> d": "bad-steps",
		"session.go g: e -> f": "a test that is gone",
		"store.go f: a -> b":   "one-move",
	})
	assert.Equal(t, []string{"hello", "moves", "bad-steps", "step-lost"}, ordered[:4])
	assert.ElementsMatch(t, unordered, ordered)
}
