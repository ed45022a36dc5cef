package stages

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/internal/judge/guide"
	"zeyrho/harness/internal/rig"
	"zeyrho/harness/internal/topology"
)

func TestOnChangesOnlyTheColumnAndTheExpectation(t *testing.T) {
	want := rig.Cell{
		Column: rig.YourNodes, World: rig.Real, Expect: rig.Pass, Question: "Why?",
		Patience: time.Second, Groups: true, Bare: true, Plain: true, CustomTopology: topology.Single(5), Power: true, StartsNothing: true,
	}
	given := want
	given.Column, given.World, given.Question = "04", "", ""
	given.Expect, given.FixedBy, given.Checker, given.Why = rig.Fails, "05", "durability", "There is one copy."
	s := rig.Scenario{Name: "any", Question: "Why?", Cells: []rig.Cell{given}, Hints: guide.Hints{Rule: "A rule."}}

	got := inColumn(rig.YourNodes, s)[0]
	assert.Equal(t, []rig.Cell{want}, got.Cells)
	assert.Equal(t, s.Hints, got.Hints)
	assert.Equal(t, given, s.Cells[0], "the original stays as it was")
}

func TestOnRefusesWhatItWouldHaveToDrop(t *testing.T) {
	for name, cells := range map[string][]rig.Cell{
		"Flags":     {{Flags: []string{"-segment", "1"}}},
		"Syncs":     {{Syncs: []string{"never"}}},
		"Lazy":      {{Lazy: true}},
		"two cells": {{}, {}},
	} {
		assert.Panics(t, func() { inColumn(rig.YourServer, rig.Scenario{Cells: cells}) }, name)
	}
}

func TestAQuestionWithANewNameInheritsNoHints(t *testing.T) {
	assert.Zero(t, halfATransferQuestion().Hints)
	assert.Zero(t, durabilityQuestions()[0].Hints)
	assert.Empty(t, oneMapQuestion().Hints.ByChecker)
}

func TestFewQuestionsHaveTraits(t *testing.T) {
	want := map[string]guide.Traits{"hello": {Prerequisite: true}, "rules": {RunsAlone: true, ListsRules: true}, "crash-points": {RunsAlone: true}}
	stages, _ := Chapters(LastChapter)
	for _, level := range stages {
		for _, s := range level.Scenarios {
			assert.Equal(t, want[s.Name], s.Traits, s.Name)
		}
	}
}
