// Package clients generates the same load for the clients of two stores.
//
// It is shared by the benchmark's own clients and by etcd's, which are a separate program.
package clients

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"
)

// Keys returns the n keys that the clients ask for.
func Keys(n int) (keys []string) {
	for i := range n {
		keys = append(keys, fmt.Sprintf("key-%04d", i))
	}
	return keys
}

// Pair returns the two keys that a client has for itself.
func Pair(client int) (a, b string) {
	return fmt.Sprintf("pair-%d-a", client), fmt.Sprintf("pair-%d-b", client)
}

// Ask makes a client send one request and wait for the answer.
type Ask func(ctx context.Context, client int, key string) error

// Answer holds how long a measurement took in total and how long each request took.
type Answer struct {
	Took      time.Duration
	Latencies []time.Duration
}

// Patience is how long a request may run on after the measurement's time is up.
const Patience = 10 * time.Second

// Take lets the clients ask for random keys until length has passed. Each asks at least once.
// Requests that are still under way at the end are answered and counted.
func Take(ctx context.Context, keys []string, ask Ask, clients int, length time.Duration) (Answer, error) {
	ctx, cancel := context.WithTimeout(ctx, length+Patience)
	defer cancel()
	group, ctx := errgroup.WithContext(ctx)
	latencies := make([][]time.Duration, clients)
	start := time.Now()
	end := start.Add(length)
	for i := range clients {
		group.Go(func() error {
			var took []time.Duration
			for began := time.Now(); (len(took) == 0 || began.Before(end)) && ctx.Err() == nil; {
				if err := ask(ctx, i, keys[rand.IntN(len(keys))]); err != nil {
					return err
				}
				now := time.Now()
				took = append(took, now.Sub(began))
				began = now
			}
			latencies[i] = took
			return ctx.Err()
		})
	}
	err := group.Wait()
	return Answer{time.Since(start), slices.Concat(latencies...)}, err
}
