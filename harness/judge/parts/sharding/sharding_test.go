package sharding

import (
	"math/rand/v2"
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/judge/parts/testbed"
)

// The tests themselves are tested against running stores, in harness/judge/parts_test.go.

func TestShrinkingKeepsOnlyTheActionsThatMatter(t *testing.T) {
	var taken []int
	var actions []action
	for i := range 150 {
		actions = append(actions, func(*conversation) {
			if i == 3 || i == 70 || i == 149 {
				taken = append(taken, i)
			}
		})
	}
	play := func(actions []action) *testbed.Failure {
		taken = nil
		for _, act := range actions {
			act(nil)
		}
		switch len(taken) {
		case 3:
			return &testbed.Failure{Narrative: make([]testbed.Line, len(actions))}
		case 2: // not the failure that is being shrunk
			return &testbed.Failure{Waited: time.Second}
		}
		return nil
	}
	assert.Len(t, shrink(actions, play(actions), time.Minute, play).Narrative, 3)
}

func TestAFewMovesHaveEveryPair(t *testing.T) {
	values := moveValues{everyMoment, everyStepFate, []moveTarget{toDestination}, everyOrder, everyMoveClient()}
	plans := values.cover(rand.New(rand.NewPCG(1, 0)))
	var cases []moveCase
	for _, plan := range plans {
		cases = append(cases, plan.cases...)
	}
	_, missed := values.table().Count(cases)
	assert.Empty(t, missed)
	assert.Less(t, len(plans), len(cases)/3)
}

func TestAMoveThatHasGoneOnIsNotAtItsMoment(t *testing.T) {
	passages := []passage{{step{freeze, "t", 1}, "a", http.StatusOK}, {step{install, "t", 1}, "b", http.StatusOK}}
	for _, at := range []moment{{freeze, true}, {install, false}} {
		assert.True(t, standsAt(passages[:1], at), at)
		assert.False(t, standsAt(passages, at), at)
	}
}

func TestATimeoutIsNotShrunk(t *testing.T) {
	late := &testbed.Failure{Waited: time.Second}
	assert.Same(t, late, new(model).shorten(nil, make([]action, 10), late))
}

func TestAMoversStepsChooseTheHint(t *testing.T) {
	taken := func(do string, move int, group string) passage {
		return passage{step{do, "t", move}, group, http.StatusOK}
	}
	frozen, installed := taken(freeze, 1, "a"), taken(install, 1, "b")
	for want, passages := range map[string][]passage{
		`^suspicion$`: {frozen, frozen, installed, taken(drop, 1, "a"), taken(freeze, 2, "b"), installed, taken(install, 2, "c")},
		`^Move 1 has frozen the shard.* suspicion$`:     {frozen},
		`^Move 1 was sent to two destinations, b and c`: {frozen, installed, taken(install, 1, "c")},
		`^The drop of move 1 came before`:               {frozen, taken(drop, 1, "a")},
		`^Move 2 began before move 1 had ended`:         {frozen, taken(freeze, 2, "b")},
	} {
		assert.Regexp(t, want, diagnose(passages, "suspicion"))
	}
}

func TestAGroupHasServedAShardOnlyBetweenItsInstallAndItsFreeze(t *testing.T) {
	passages := []passage{
		{step{freeze, "t", 1}, "a", http.StatusOK}, {step{install, "t", 1}, "b", http.StatusOK},
		{step{freeze, "t", 2}, "b", http.StatusOK}, {step{install, "t", 1}, "b", http.StatusOK}, // a late copy may get 200
	}
	assert.True(t, hasServed(passages, 0, "a"))
	assert.False(t, hasServed(passages, 1, "a"))
	assert.True(t, hasServed(passages, 2, "b"))
	assert.False(t, hasServed(passages, 3, "b"))
	assert.False(t, hasServed(passages, 0, "c"))
}
