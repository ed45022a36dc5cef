//go:build !js

package groupserver

import (
	"context"
	"fmt"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/session"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/08-transactions/internal/strict"
	"zeyrho/steps/08-transactions/mvcc"
	"zeyrho/steps/08-transactions/twophase"
	"zeyrho/steps/08-transactions/wire"
)

// This file is not part of the lesson. It serves older clients.

// withOlderParts returns a write that logs p as its JSON, body, where the older rules must apply: to
// a cancel, and to the retry of a part that was logged before an upgrade.
func withOlderParts(write wire.Write, p twophase.Part, body []byte) wire.Write {
	asJSON := twophase.Record(body)
	return func(ctx context.Context, q machine.Request, need mvcc.Txn) (kv.Result, error) {
		if isCancel(p, body) {
			q.Change = asJSON
		}
		return write.OrAs(asJSON)(ctx, q, need)
	}
}

// isCancel reports whether p, whose JSON is body, is the older abort, which leaves a prepared
// transaction alone.
func isCancel(p twophase.Part, body []byte) bool {
	return p.Do == twophase.Abort && twophase.SaysCancel(body)
}

// serveQuiet answers an older client, which asks writers to wait for its scan. It is a
// server.Change. Nobody waits: that client checks its page afterwards, and tries again.
func (s *Store) serveQuiet(ctx context.Context, _ session.Identity, body []byte) (kv.Version, error) {
	const form = `quiet: it must look like {"id": "S7", "prefix": "P", "after": "KEY"}, or {"id": "S7", "end": true}`
	var q struct {
		ID     string `json:"id"`
		Prefix string `json:"prefix"`
		After  string `json:"after"`
		End    bool   `json:"end"`
	}
	if err := strict.Unmarshal(body, &q, form); err != nil {
		return 0, err
	}
	if q.ID == "" || len(q.ID) > kv.MaxKey {
		return 0, fmt.Errorf("%w %s", kv.ErrInvalid, form)
	}

	var v kv.Version
	err := s.Look(ctx, func(m *machine.Machine) { v = m.Map.(wire.Map).Keep() })
	return v, err
}
