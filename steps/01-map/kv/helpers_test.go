package kv_test

import (
	"errors"
	"fmt"
	"reflect"
	"strings"
	"testing"

	"zeyrho/steps/01-map/kv"
)

// These helpers stand in for testify, which would make the first make step-1 compile net/http.
// Each ends the test if it fails, and prints why first.

func wantEqual[T any](t *testing.T, got, want T, why ...string) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		fail(t, show(got), show(want), why)
	}
}

// wantError checks that got wraps want. If want is nil, got must be nil too.
func wantError(t *testing.T, got, want error, why ...string) {
	t.Helper()
	if !errors.Is(got, want) {
		fail(t, show(got), show(want), why)
	}
}

func wantPanic(t *testing.T, f func(), why string) {
	t.Helper()
	if !panics(f) {
		t.Fatal(why)
	}
}

func panics(f func()) (did bool) {
	defer func() { did = recover() != nil }()
	f()
	return false
}

func fail(t *testing.T, got, want string, why []string) {
	t.Helper()
	t.Fatal(strings.Join(append(why, "got:  "+got, "want: "+want), "\n"))
}

func show(value any) string {
	switch v := value.(type) {
	case string, []string:
		return fmt.Sprintf("%q", value)
	case kv.Item:
		return fmt.Sprintf("{Key:%q Value:%q Version:%d}", v.Key, v.Value, v.Version)
	}
	return fmt.Sprintf("%+v", value)
}
