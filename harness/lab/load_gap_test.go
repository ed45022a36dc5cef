package lab

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/01-map/kv"
)

// stalling is a store that takes 10 ms for a write, but 700 ms for the fifth. It ends the load
// with the tenth.
type stalling struct {
	Writer
	version kv.Version
	stop    func()
}

func (s *stalling) Do(context.Context, kv.Command) (kv.Result, error) {
	s.version++
	takes := 10 * time.Millisecond
	switch s.version {
	case 5:
		takes = 700 * time.Millisecond
	case 10:
		s.stop()
	}
	time.Sleep(takes) // of virtual time
	return kv.Result{Status: kv.Done, Version: s.version}, nil
}

func TestAGapInTheMiddleOfARunIsFound(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, stop := context.WithCancel(t.Context())
		defer stop()
		l := load{stop: stop, began: time.Now(), last: time.Now(), has: map[string]kv.Version{}, lost: map[string]bool{}}
		l.write(ctx, &stalling{stop: stop}, "k")

		var out strings.Builder
		require.NoError(t, l.run(t.Context(), nil, &out))
		require.Equal(t, "10 writes were acknowledged in 0.8 s; the longest gap was 0.70 s\n", out.String())
	})
}
