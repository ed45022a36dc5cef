package rig

import (
	"context"
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/rig/history"
)

type idleExaminer struct{ Adapter }

func (idleExaminer) ExamineSilence() {}

func TestAnAnswerThatMayHaveSeenAProbeDoesNotCount(t *testing.T) {
	r := &Run{adapter: idleExaminer{}}
	r.Ctx, r.giveUp = context.WithCancelCause(t.Context())
	served := history.Answer{Outcome: history.OK}
	for range maxSetbacks {
		assert.Equal(t, served, r.unlessExamined(served))
		r.countSetback()
	}
	assert.Equal(t, history.Unknown, r.unlessExamined(served).Outcome)
}
