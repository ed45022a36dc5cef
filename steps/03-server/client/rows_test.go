package client_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"slices"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/client"
	"zeyrho/steps/03-server/server"
)

// fate is what happens to one send of a write.
type fate string

const (
	fateDone       fate = "done"
	fateBusy       fate = "busy"
	fateForgotten  fate = "forgotten"
	fateInProgress fate = "in progress"
	fateProxy      fate = "a proxy answers"
	fateSilence    fate = "silence"
	fateGone       fate = "silence, and no more connections"
)

func (f fate) leavesDoubt() bool { return f != fateDone && f != fateBusy && f != fateForgotten }

// fated is a fake server that treats each send of a write as the next fate in row says. The last fate repeats.
type fated struct {
	row []fate

	mu         sync.Mutex
	sessions   int
	met        []fate
	identities []string // the Idempotency-Key of each send in met
}

func (s *fated) serve(w http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if r.URL.Path == "/sessions" {
		s.sessions++
		w.WriteHeader(http.StatusCreated)
		fmt.Fprintf(w, `{"session": "s%d"}`, s.sessions)
		return
	}

	f := s.row[min(len(s.met), len(s.row)-1)]
	s.met = append(s.met, f)
	s.identities = append(s.identities, r.Header.Get("Idempotency-Key"))
	switch f {
	case fateDone:
		w.Header().Set("ETag", server.ETag(7))
		w.WriteHeader(http.StatusNoContent)
	case fateBusy:
		server.NewProblem(http.StatusServiceUnavailable, server.CodeOverloaded, "busy").ServeHTTP(w, r)
	case fateForgotten:
		server.NewProblem(http.StatusGone, server.CodeForgotten, "forgotten").ServeHTTP(w, r)
	case fateInProgress:
		server.NewProblem(http.StatusServiceUnavailable, server.CodeInProgress, "in progress").ServeHTTP(w, r)
	case fateProxy:
		w.WriteHeader(http.StatusBadGateway)
	default:
		panic(http.ErrAbortHandler)
	}
}

func (s *fated) isGone() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Contains(s.met, fateGone)
}

// A write's outcome is unknown exactly when one of its sends may have been applied. From that send on,
// the write must keep its Idempotency-Key.
func TestEveryRowOfFatesIsReportedAsItIsKnown(t *testing.T) {
	all := []fate{fateDone, fateBusy, fateForgotten, fateInProgress, fateProxy, fateSilence, fateGone}
	for _, a := range all[1:] {
		for _, b := range all {
			for _, c := range all {
				for _, attempts := range []int{1, 2, 4} {
					synctest.Test(t, func(t *testing.T) { checkRow(t, attempts, a, b, c) })
				}
			}
		}
	}
}

func checkRow(t *testing.T, attempts int, row ...fate) {
	n, s := newNetwork(), &fated{row: row}
	pretend(t, n, s.serve)
	c, err := client.New(address, client.Config{Attempts: attempts, Dial: func(ctx context.Context, kind, at string) (net.Conn, error) {
		if s.isGone() {
			return nil, errors.New("connection refused")
		}
		return n.dial(ctx, kind, at)
	}})
	require.NoError(t, err)
	defer c.Close()

	r, err := c.Do(t.Context(), put("k", "v"))
	s.mu.Lock()
	defer s.mu.Unlock()
	story := fmt.Sprintf("%d attempts met %q as %q: %v", attempts, s.met, s.identities, err)
	doubt := slices.IndexFunc(s.met, fate.leavesDoubt)
	if doubt >= 0 {
		require.Len(t, slices.Compact(s.identities[doubt:]), 1, story)
	}
	if slices.Contains(s.met, fateDone) {
		require.NoError(t, err, story)
		require.Equal(t, kv.Result{Status: kv.Done, Version: 7}, r, story)
		return
	}
	require.Error(t, err, story)
	require.Equal(t, doubt >= 0, errors.Is(err, kv.ErrUnknown), story)
}
