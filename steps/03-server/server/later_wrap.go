package server

import (
	"context"
	"net"
)

// The limits, for a handler from Config.Wrap that turns one request into several. Only step 07
// needs them.

// MaxHeader is the most bytes that the first line and the headers of a request may take.
const MaxHeader = 12 << 10

// serverKey is the key under which the context of a request holds its Server.
type serverKey struct{}

// baseContext is net/http's BaseContext hook.
func (s *Server) baseContext(net.Listener) context.Context {
	return context.WithValue(context.Background(), serverKey{}, s)
}

// RoomForBody takes one of the Config.Transfers places for incoming bodies, if a body of size bytes
// needs one. The caller gives it back by calling leave. If no place is free, it returns the refusal.
// ctx is the request's; if no Server received that request, there is no limit.
func RoomForBody(ctx context.Context, size int) (leave func(), refusal *Problem) {
	return roomIn(ctx, size, func(s *Server) chan struct{} { return s.bodies })
}

// RoomForAnswer is RoomForBody for an outgoing body.
func RoomForAnswer(ctx context.Context, size int) (leave func(), refusal *Problem) {
	return roomIn(ctx, size, func(s *Server) chan struct{} { return s.answers })
}

func roomIn(ctx context.Context, size int, places func(*Server) chan struct{}) (leave func(), refusal *Problem) {
	s, ok := ctx.Value(serverKey{}).(*Server)
	if !ok {
		return func() {}, nil
	}
	leave, err := room(places(s), size)
	if err != nil {
		return nil, problemOf(err)
	}
	return leave, nil
}
