package testbed

import (
	"sync"
	"sync/atomic"
)

// AtOnce calls do with each number below n, side by side, and waits for all of them.
func AtOnce(n int, do func(i int)) {
	var all sync.WaitGroup
	for i := range n {
		all.Go(func() { do(i) })
	}
	all.Wait()
}

// StartClients starts n clients, which newClient makes one after another. Each plays one round after another,
// until the script is over or stop is called. stop returns once each has ended its last round.
func (s *Script) StartClients(n int, newClient func(i int) (round func())) (stop func()) {
	var stopped atomic.Bool
	var clients sync.WaitGroup
	for i := range n {
		round := newClient(i)
		clients.Go(func() {
			for !stopped.Load() && !s.Over() {
				round()
			}
		})
	}
	return func() {
		stopped.Store(true)
		clients.Wait()
	}
}
