package host

import (
	"context"
	"errors"
	"net/http"
	"time"

	"zeyrho/steps/03-server/server"
	"zeyrho/steps/05-replication/api"
	host05 "zeyrho/steps/05-replication/host"
	"zeyrho/steps/07-failover/members"
	"zeyrho/steps/07-failover/store"
)

// admin has the HTTP handlers for an operator's requests: /promote and /members.
type admin struct {
	host  *host05.Host
	node  *store.Node
	watch *watch
}

// retry calls f on the node's event loop, repeatedly, until f stops returning ErrTooEarly or ctx ends.
// ErrTooEarly means that something else, such as a membership change or an election, has to finish first.
func (a admin) retry(ctx context.Context, f func() error) error {
	for {
		err := a.host.Do(ctx, f)
		deadline, limited := ctx.Deadline()
		lastTry := limited && time.Until(deadline) < host05.AdminTimeout/10 // give up just before the deadline, so that the caller gets f's error instead of a bare timeout
		if !errors.Is(err, members.ErrTooEarly) || lastTry || ctx.Err() != nil {
			return err
		}
		time.Sleep(10 * time.Millisecond)
	}
}

// tryLater turns ErrTooEarly into an HTTP 503 response, and leaves any other error as it is.
func tryLater(err error) error {
	if errors.Is(err, members.ErrTooEarly) {
		return server.NewProblem(http.StatusServiceUnavailable, api.CodeNotYet, "%v", err)
	}
	return err
}
