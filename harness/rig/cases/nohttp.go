//go:build nohttp

package cases

import (
	"errors"

	"zeyrho/harness/rig"
)

// This file takes the place of sessions.go in the tester for steps 01 and 02; see harness/matrix/nohttp.go.

func openSessions(r *rig.Run, _ int) { r.Must(errors.ErrUnsupported) }
