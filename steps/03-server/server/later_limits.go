package server

import (
	"context"
	"net"
	"slices"
)

// This file lets later steps acquire and release the semaphores of limits.go. Step 07 must acquire extra slots, because
// one of its handlers turns one request into several. Step 08 must release slots early, because its requests can wait
// for each other inside the store.

// MaxHeader is the most bytes that the first line and the headers of a request may take.
const MaxHeader = 12 << 10

// serverKey is the key under which the context of a request holds its Server.
type serverKey struct{}

// baseContext is net/http's BaseContext hook. It stores the Server in the context of every request.
func (s *Server) baseContext(net.Listener) context.Context {
	return context.WithValue(context.Background(), serverKey{}, s)
}

// RoomForBody reserves memory for an incoming body of size bytes. A large body takes one of the
// Config.Transfers semaphore slots, which the caller releases by calling the returned function. If no
// slot is free, RoomForBody returns the 503 response to send. ctx is the request's context; if it does
// not come from a Server, there is no limit.
func RoomForBody(ctx context.Context, size int) (leave func(), refusal *Problem) {
	return roomIn(ctx, size, func(s *Server) chan struct{} { return s.bodies })
}

// RoomForAnswer is like RoomForBody, but takes one of the slots for response bodies.
func RoomForAnswer(ctx context.Context, size int) (leave func(), refusal *Problem) {
	return roomIn(ctx, size, func(s *Server) chan struct{} { return s.answers })
}

func roomIn(ctx context.Context, size int, slots func(*Server) chan struct{}) (leave func(), refusal *Problem) {
	s, ok := ctx.Value(serverKey{}).(*Server)
	if !ok {
		return func() {}, nil
	}
	leave, err := room(slots(s), size)
	if err != nil {
		return nil, problemOf(err)
	}
	return leave, nil
}

// slotsKey is the context key for the list of semaphores in which a request holds a slot, in the
// order in which the request acquired them.
type slotsKey struct{}

// ReleaseSlotsWhile releases the request's semaphore slots, calls the given function, and then reacquires
// the slots. While the function runs, the request does not count towards the server's limits. So the store
// must set its own limit on waiting requests, and should not keep much memory for any of them.
//
// In step 08, a request may wait for a key that a transaction has locked. If such
// requests held every slot, the commit that frees the key would be refused.
func ReleaseSlotsWhile(ctx context.Context, wait func(context.Context) error) error {
	slots, _ := ctx.Value(slotsKey{}).([]chan struct{})
	for _, slot := range slices.Backward(slots) {
		<-slot
	}
	defer func() {
		for _, slot := range slots {
			slot <- struct{}{} // this cannot block for ever, because every holder of a slot has a timeout
		}
	}()
	return wait(context.WithValue(ctx, slotsKey{}, nil))
}
