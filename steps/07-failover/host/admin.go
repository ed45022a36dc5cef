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

// admin carries out an operator's requests.
type admin struct {
	host  *host05.Host
	node  *store.Node
	watch *watch
}

// retry calls f in the node's turns until f stops returning ErrTooEarly or ctx ends. Another change,
// or an election, may have to finish first.
func (a admin) retry(ctx context.Context, f func() error) error {
	for {
		err := a.host.Do(ctx, f)
		deadline, limited := ctx.Deadline()
		lastTry := limited && time.Until(deadline) < host05.AdminTimeout/10 // better f's reason than a timeout
		if !errors.Is(err, members.ErrTooEarly) || lastTry || ctx.Err() != nil {
			return err
		}
		time.Sleep(10 * time.Millisecond)
	}
}

// tryLater turns ErrTooEarly into the answer 503, and leaves any other error as it is.
func tryLater(err error) error {
	if errors.Is(err, members.ErrTooEarly) {
		return server.NewProblem(http.StatusServiceUnavailable, api.CodeNotYet, "%v", err)
	}
	return err
}
