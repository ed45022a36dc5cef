package kv_test

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/01-map/store"
)

// rival is a store in which somebody else changes the key just before each of
// the first few commands.
type rival struct {
	kv.Store
	changes int
}

func (s *rival) Do(ctx context.Context, c kv.Command) (kv.Result, error) {
	if s.changes > 0 {
		s.changes--
		if _, err := s.Store.Do(ctx, kv.Put(c.Key, fmt.Append(nil, "rival ", s.changes))); err != nil {
			return kv.Result{}, err
		}
	}
	return s.Store.Do(ctx, c)
}

func TestUpdateRetriesAfterAConflict(t *testing.T) {
	s := &rival{store.Open(), 3}
	var saw []string
	r, err := kv.Update(t.Context(), s, "k", func(old []byte) ([]byte, error) {
		saw = append(saw, string(old))
		return append(old, " + mine"...), nil
	})
	wantError(t, err, nil, "Update must retry after a conflict")
	wantEqual(t, saw, []string{"", "rival 2", "rival 1", "rival 0"},
		"a rival wrote between your Get and your Do, three times. Each time, Do must answer Conflict, with no error, and Update must call change with the new value")
	it, _ := s.Get(t.Context(), "k")
	wantEqual(t, it, kv.Item{Key: "k", Value: []byte("rival 0 + mine"), Version: r.Version}, "Update must store the last result of change, and return its version")
}

func TestUpdateEndsWithItsContext(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	s := &rival{store.Open(), 1 << 30}
	tries := 0
	_, err := kv.Update(ctx, s, "k", func([]byte) ([]byte, error) {
		if tries++; tries == 10 {
			cancel()
		}
		if tries > 10 {
			t.Fatal("The context has ended, but Update tries again.")
		}
		return nil, nil
	})
	wantError(t, err, context.Canceled, "Update must return the context's error")
	wantEqual(t, tries, 10, "Update must retry until its context ends, which is during the tenth call of change")
}

func TestUpdatePutsNothingWhenTheChangeFails(t *testing.T) {
	s := store.Open()
	refused := errors.New("refused")
	_, err := kv.Update(t.Context(), s, "k", func(old []byte) ([]byte, error) {
		if old != nil {
			t.Fatalf("change must get nil for an absent key, but got %q", old)
		}
		return []byte("x"), refused
	})
	wantError(t, err, refused, "Update must return change's error")
	it, _ := s.Get(t.Context(), "k")
	wantEqual(t, it.Exists(), false, "change has failed, so nothing may be written")
}

func TestUpdatePassesOnWhatTheStoreSays(t *testing.T) {
	_, err := kv.Update(t.Context(), store.Open(), "", nil)
	wantError(t, err, kv.ErrInvalid, "Update must return Get's error")
	_, err = kv.Update(t.Context(), store.Open(), "k", func([]byte) ([]byte, error) {
		return make([]byte, kv.MaxValue+1), nil
	})
	wantError(t, err, kv.ErrInvalid, "Update must return Do's error")
}
