package components

import (
	"context"
	"log/slog"
	"net"
	"sync/atomic"
	"testing/synctest"

	"zeyrho/harness/util/socket"
	"zeyrho/steps/03-server/client"
	"zeyrho/steps/03-server/server"
)

// site is a server of step 03 that is reached through pipes. It is also the server's listener.
type site struct {
	*socket.Listener
	stop  func()     // tells the server to drain
	ended chan error // what Run has returned
}

func serve(store server.Store, c server.Config) *site {
	s := &site{Listener: socket.Listen(context.Background()), ended: make(chan error, 1)}
	ctx, stop := context.WithCancel(context.Background())
	s.stop, c.Log = stop, slog.New(slog.DiscardHandler)
	go func() { s.ended <- server.New(store, c).Run(ctx, s) }()
	return s
}

// serverEnd is the server's end of a pipe.
type serverEnd struct {
	net.Conn
	closed atomic.Bool
}

func (e *serverEnd) Close() error {
	e.closed.Store(true)
	return e.Conn.Close()
}

// connect returns both ends of a new connection.
func (s *site) connect() (net.Conn, *serverEnd) {
	near, far := net.Pipe()
	end := &serverEnd{Conn: far}
	select {
	case s.Conns <- end:
	case <-s.Open.Done():
		end.Close()
	}
	return near, end
}

func (s *site) dial(context.Context, string, string) (net.Conn, error) {
	near, _ := s.connect()
	return near, nil
}

// close stops a server that has nothing to do.
func (s *site) close(r *round) {
	s.stop()
	r.must("stopping an idle server", <-s.ended)
	synctest.Wait()
}

// nowhere is the address of every server here. Nothing is ever dialled but a pipe.
const nowhere = "http://127.0.0.1:1"

func (s *site) client(r *round) *client.Client {
	c, err := client.New(nowhere, client.Config{Dial: s.dial})
	r.must("making a client", err)
	return c
}
