//go:build !js

package groupserver

import (
	"context"
	"errors"
	"net/http"
	"strings"

	"zeyrho/steps/03-server/server"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/08-transactions/internal/envelope"
	"zeyrho/steps/08-transactions/twophase"
)

// This file is not part of the lesson. It serves older clients, and groups that run an older
// program.

// isOlderScan reports whether r may come from a shell that knows only the borders in its file. Such a
// shell takes a redirect to another group for a change of leader. Its scans then ask that group twice
// and the other never, so they are refused once a border has moved.
//
// The shell does not say what it is. But it names no group, always gives a limit, and has the name of
// Go's own client although it accepts no compression.
func isOlderScan(r *http.Request) bool {
	isScan := r.URL.Path == "/kv" && r.URL.Query().Has("limit")
	isOlderClient := strings.HasPrefix(r.UserAgent(), "Go-http-client/") && r.Header.Get("Accept-Encoding") == ""
	return isScan && isOlderClient && r.Header.Get(envelope.GroupHeader) == ""
}

// checkOlderScan returns an error if a border has moved and r is an older scan.
func (s *Store) checkOlderScan(r *http.Request) *server.Problem {
	if !isOlderScan(r) {
		return nil
	}
	state, err := s.localState(r.Context())
	if err != nil {
		return server.NewProblem(http.StatusServiceUnavailable, server.CodeOverloaded, "%v", err)
	}
	if state.Layout.Number == 0 {
		return nil
	}
	return server.NewProblem(http.StatusMisdirectedRequest, CodeOther,
		"a border between groups has moved, and this client is too old to follow it, so its scans could miss keys; upgrade it")
}

// knowsNoLayouts reports whether err is the answer of a program from before there were layouts.
func knowsNoLayouts(err error) bool {
	p, answered := errors.AsType[*server.Problem](err)
	return answered && p.Status == http.StatusNotFound
}

// hasData reports whether this group is known to have any keys or prepared transactions.
func (s *Store) hasData(ctx context.Context) bool {
	has := false
	err := s.Look(ctx, func(m *machine.Machine) { has = m.Len() > 0 || len(twophase.Of(m.Map).Open) > 0 })
	return err == nil && has
}
