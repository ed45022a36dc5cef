package store_test

import (
	"errors"
	"strings"
	"testing"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/01-map/store"
)

func TestEveryCommandTakesTheNextVersion(t *testing.T) {
	s := store.Open()
	for _, test := range []struct {
		command kv.Command
		want    kv.Result
	}{
		{kv.Put("k", nil), kv.Result{Status: kv.Done, Version: 1}},
		{kv.Put("k", nil).IfAbsent(), kv.Result{Status: kv.Conflict, Version: 1}},
		{kv.Delete("other"), kv.Result{Status: kv.NotFound}},
		{kv.Delete("k"), kv.Result{Status: kv.Done, Version: 4}},
		{kv.Put("k", nil).IfVersion(1), kv.Result{Status: kv.Conflict}},
		{kv.Put("k", nil), kv.Result{Status: kv.Done, Version: 6}},
	} {
		got, err := s.Do(t.Context(), test.command)
		if err != nil || got != test.want {
			t.Errorf("Do(%+v) returns %+v and the error %v; want %+v", test.command, got, err, test.want)
		}
	}
}

func TestABadRequestIsRefusedAndUsesUpNoVersion(t *testing.T) {
	s := store.Open()
	bad := []kv.Command{{Key: "no op"}, kv.Put("k", make([]byte, kv.MaxValue+1))}
	for _, key := range []string{"", strings.Repeat("k", kv.MaxKey+1), "\xff"} {
		_, err := s.Get(t.Context(), key)
		wantInvalid(t, err)
		bad = append(bad, kv.Put(key, nil), kv.Delete(key))
	}
	_, err := s.Scan(t.Context(), kv.Range{Limit: -1})
	wantInvalid(t, err)
	for _, c := range bad {
		_, err = s.Do(t.Context(), c)
		wantInvalid(t, err)
	}
	r, err := s.Do(t.Context(), kv.Put("k", nil))
	if err != nil || r.Version != 1 {
		t.Errorf("the first valid command gets version %d and the error %v; want version 1", r.Version, err)
	}
}

func wantInvalid(t *testing.T, err error) {
	t.Helper()
	if !errors.Is(err, kv.ErrInvalid) {
		t.Errorf("got the error %v, want %v", err, kv.ErrInvalid)
	}
}
