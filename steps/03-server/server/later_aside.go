package server

import (
	"context"
	"slices"
)

// placesKey is the key under which the context of a request lists the places that it holds, in the
// order in which it took them.
type placesKey struct{}

// Aside gives a request's places to other requests while wait runs, and queues for them afterwards.
// The store must itself limit how many requests wait, and should hold nothing large for them.
//
// Only step 08 needs it. There a request may wait for a key that a transaction has locked. If such
// requests held every place, the commit that frees the key would be refused.
func Aside(ctx context.Context, wait func(context.Context) error) error {
	places, _ := ctx.Value(placesKey{}).([]chan struct{})
	for _, place := range slices.Backward(places) {
		<-place
	}
	defer func() {
		for _, place := range places {
			place <- struct{}{} // whoever holds it has a timeout
		}
	}()
	return wait(context.WithValue(ctx, placesKey{}, nil))
}
