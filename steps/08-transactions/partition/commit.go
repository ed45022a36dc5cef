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
// was read there.
func (m *moment) Commit(ctx context.Context, t mvcc.Txn) (kv.Version, error) {
	parts, participants := m.split(t)
	home := participants[0]
	if len(participants) > 1 {
		return m.together(ctx, parts, home, participants[1:])
	}

	readOnly := len(t.Put) == 0 && len(t.Delete) == 0
	if readOnly {
		return m.reads[home].Commit(ctx) // its reads all come from one moment
	}
	return m.remotes[home].Moment().Commit(ctx, parts[home])
}

// split returns each group's part of t, and the indexes of the groups that have one, in order.
func (m *moment) split(t mvcc.Txn) (parts []mvcc.Txn, participants []int) {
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

// together commits in several groups, or in none. It asks for the promises one at a time, last
// group first, and then the first group decides. Every client uses the same order, so no two can
// wait for each other.
//
// Nothing happens until the home decides. So silence from any other group counts as a no.
func (m *moment) together(ctx context.Context, parts []mvcc.Txn, home int, others []int) (kv.Version, error) {
	id := rand.Text()

	for n, i := range slices.Backward(others) {
		request := twophase.Part{ID: id, Do: twophase.Promise, Home: m.groups[home].Name, Txn: &parts[i]}
		_, err := m.remotes[i].Post(ctx, "/part", request)
		if err != nil {
			asked := others[n:]
			m.end(ctx, id, twophase.Forget, asked...)
			if errors.Is(err, kv.ErrUnknown) {
				err = fmt.Errorf("it has not happened: %v", err)
			}
			return 0, err
		}
	}

	decision := twophase.Part{ID: id, Do: twophase.Decide, Txn: &parts[home]}
	v, err := m.remotes[home].Post(ctx, "/part", decision)
	if errors.Is(err, kv.ErrUnknown) {
		return 0, err // whoever runs into a promise will ask the home
	}
	if err != nil {
		m.end(ctx, id, twophase.Forget, others...)
		m.end(ctx, id, twophase.Forget, home)
		return 0, err
	}

	// The home must remember its decision as long as any promise is open.
	allKept := m.end(ctx, id, twophase.Keep, others...)
	if allKept {
		m.end(ctx, id, twophase.Forget, home)
	}
	return v, nil
}

// end tells some groups how to end a transaction and reports whether all of them did so. If not,
// whoever runs into a leftover promise will ask the home.
func (m *moment) end(ctx context.Context, id string, do twophase.Do, groups ...int) bool {
	allEnded := true
	for _, i := range groups {
		_, err := m.remotes[i].Post(ctx, "/part", twophase.Part{ID: id, Do: do})
		if err != nil {
			allEnded = false
		}
	}
	return allEnded
}
