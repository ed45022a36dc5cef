package durable_test

import (
	"math"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/session"
	"zeyrho/steps/04-journal/durable"
	"zeyrho/steps/04-journal/machine"
)

func TestTheLargestNumberedCommandIsReplayedWithItsAnswer(t *testing.T) {
	d := newMemory()
	e, err := durable.OpenEngine(d, durable.Config{})
	require.NoError(t, err)
	opened, err := e.Commit([]machine.Request{{OpenSession: true, Tag: math.MaxUint64}})
	require.NoError(t, err)
	id := session.Identity{Session: opened[0].Session, Number: math.MaxUint64}
	c := kv.Put(strings.Repeat("k", kv.MaxKey), make([]byte, kv.MaxValue)).IfAbsent()
	answers, err := e.Commit([]machine.Request{{Identity: id, Command: c}})
	require.NoError(t, err)
	require.NoError(t, e.Close())

	e, err = durable.OpenEngine(d, durable.Config{})
	require.NoError(t, err)
	defer e.Close()
	require.Equal(t, kv.MaxValue, len(e.Get(c.Key).Value))
	remembered, fresh, err := e.Answer(id.WithChecksum(c))
	require.NoError(t, err)
	require.False(t, fresh)
	require.Equal(t, answers[0].Result, remembered)
}
