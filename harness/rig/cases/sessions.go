//go:build !nohttp

package cases

import (
	"fmt"

	"zeyrho/harness/rig"
	"zeyrho/harness/rig/curl"
	"zeyrho/harness/rig/describe"
)

// openSessions opens n sessions at the server.
func openSessions(r *rig.Run, n int) {
	addr := r.TheServer().Addr
	for range n {
		status, err := curl.Raw(r.Ctx, addr, curl.Head("POST", "/sessions", addr)+"Content-Length: 0\r\n\r\n")
		if err != nil || status != 201 {
			r.Must(fmt.Errorf("open a session: status %d%s", status, describe.ErrorSuffix(err)))
		}
	}
}
