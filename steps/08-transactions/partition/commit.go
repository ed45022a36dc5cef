package partition

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/mvcc"
	"zeyrho/steps/08-transactions/twophase"
)

// Commit implements txn.Moment. It takes only the writes from t: each group's conditions are what
// was read there, which m has recorded (see client_snapshot.go). Only a transaction that writes, and
// involves several groups, needs two-phase commit.
func (m *readSnapshot) Commit(ctx context.Context, t mvcc.Txn) (kv.Version, error) {
	parts, participants := m.split(t)
	first := participants[0]
	alone := len(participants) == 1
	readOnly := len(t.Put) == 0 && len(t.Delete) == 0

	switch {
	case alone && readOnly:
		return m.reads[first].Commit(ctx) // its reads all come from one read snapshot
	case alone:
		return m.remotes[first].Moment().Commit(ctx, parts[first])
	case readOnly:
		return m.confirm(ctx, parts, participants)
	default:
		return m.commitAcross(ctx, parts, first, participants[1:])
	}
}

// split returns each group's part of t, and the indexes of the groups that have one, in order.
func (m *readSnapshot) split(t mvcc.Txn) (parts []mvcc.Txn, participants []int) {
	for key := range t.Put {
		m.involve(m.groups.of(key))
	}
	for _, key := range t.Delete {
		m.involve(m.groups.of(key))
	}

	parts = make([]mvcc.Txn, len(m.groups))
	for i, reads := range m.reads {
		if reads != nil {
			participants = append(participants, i)
			parts[i] = reads.Conditions()
		}
	}

	for key, value := range t.Put {
		i := m.groups.of(key)
		parts[i].Put[key] = value
	}
	for _, key := range t.Delete {
		i := m.groups.of(key)
		parts[i].Delete = append(parts[i].Delete, key)
	}
	return parts, participants
}

// commitAcross is the coordinator: it commits in several groups, or in none. It has them prepare one at
// a time, last group first, and then the first group commits as the primary. Every coordinator uses
// the same order, so no two can wait for each other. Otherwise one could lock zoe in group c and wait
// for nina in b, while another has locked nina and waits for zoe.
//
// Nothing happens until the primary commits. So silence from any other group counts as a no.
func (m *readSnapshot) commitAcross(ctx context.Context, parts []mvcc.Txn, primary int, others []int) (kv.Version, error) {
	id := rand.Text()

	for n, i := range slices.Backward(others) {
		prepare := twophase.Part{ID: id, Do: twophase.Prepare, Primary: m.groups[primary].Name, Txn: &parts[i]}
		_, err := m.remotes[i].Post(ctx, "/part", prepare)
		if errors.Is(err, kv.ErrUnknown) {
			m.end(ctx, id, twophase.Abort, others[n:]...) // this group may have prepared, too
			return 0, fmt.Errorf("group %q did not answer the prepare, so the transaction was aborted", m.groups[i].Name)
		}
		if err != nil {
			m.end(ctx, id, twophase.Abort, others[n+1:]...)
			return 0, err
		}
	}

	commit := twophase.Part{ID: id, Do: twophase.Commit, Txn: &parts[primary]}
	v, err := m.remotes[primary].Post(ctx, "/part", commit)
	if errors.Is(err, kv.ErrUnknown) {
		return 0, err // whoever runs into a lock will ask the primary
	}
	if err != nil {
		m.end(ctx, id, twophase.Abort, others...)
		m.end(ctx, id, twophase.Forget, primary)
		return 0, err
	}

	// The primary must remember the outcome as long as any participant is in doubt.
	allCommitted := m.end(ctx, id, twophase.Commit, others...)
	if allCommitted {
		m.end(ctx, id, twophase.Forget, primary)
	}
	return v, nil
}

// end tells some groups how to end a transaction and reports whether all of them did so. If not,
// whoever runs into a leftover lock will ask the primary.
func (v *view) end(ctx context.Context, id string, do twophase.Do, groups ...int) bool {
	allEnded := true
	for _, i := range groups {
		_, err := v.remotes[i].Post(ctx, "/part", twophase.Part{ID: id, Do: do})
		if err != nil {
			allEnded = false
		}
	}
	return allEnded
}
