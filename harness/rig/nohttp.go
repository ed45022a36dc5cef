//go:build nohttp

package rig

import (
	"errors"
	"time"
)

// This file takes the place of run_requests.go in the tester for steps 01 and 02; see harness/matrix/nohttp.go.

type requester struct{}

func newRequester(*Run) requester { return requester{} }

func (requester) close() {}

// PutOnce ends the run, because this program cannot send requests.
func (r *Run) PutOnce(time.Duration, string, string, string) bool {
	r.Must(errors.ErrUnsupported)
	return false
}
