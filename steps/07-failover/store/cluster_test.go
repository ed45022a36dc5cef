package store_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/script"
	"zeyrho/harness/lab/script/cluster07"
	"zeyrho/steps/07-failover/store"
)

// play makes moves of a conversation, each of which must be possible.
func play(t *testing.T, w interface{ Do(script.Line) error }, moves ...string) {
	t.Helper()
	for _, move := range moves {
		require.NoError(t, w.Do(script.Line{Words: strings.Fields(move)}), move)
	}
}

// Every module sees every read, and only one of them may take it.
func TestAReadIsAnsweredOnce(t *testing.T) {
	for _, level := range []string{"leader", "session", "stale", "linearizable"} {
		w := cluster07.New(3, store.Config{})
		play(t, w, "cluster", "put seat Alice", "settle", "read n1 seat level="+level, "settle")
		require.Equal(t, 1, strings.Count(w.Text.String(), `read "seat": "Alice"`), level)
	}
}

func TestAWinnerTrustsATornLogOnceItHasRepairedIt(t *testing.T) {
	w := cluster07.New(3, store.Config{})
	play(t, w, "cluster", "put seat Alice", "settle")
	play(t, w, "rot n2", "kill n1", "start n1", "start n2", "elect n3", "settle")

	play(t, w, "kill n1", "cut n3", "pass 600ms", "heal")
	require.Nil(t, w.Leader())
	play(t, w, "elect n3") // now it needs n2's vote
}
