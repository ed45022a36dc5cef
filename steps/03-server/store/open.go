// Package store wires up step 03: a table that remembers each client's last
// request, in front of the locked map from step 02. One process owns the store and serves
// it with package server. The others use package client, which is a kv.Store too.
package store

import (
	"zeyrho/steps/02-concurrency/locked"
	"zeyrho/steps/03-server/session"
)

// Config sets the size of the store's session table. The keys and values have no total limit.
type Config struct {
	Sessions int // how many sessions the store remembers; 0 means 10,000
}

// Open returns an empty store that is safe for any number of goroutines. The data is only in memory. It is lost when
// the process ends, and the next store's versions start at 1 again. In this respect step 02 did better, because its
// file outlived the process. Step 04 adds a journal, which keeps the data even through a power failure.
func Open(c Config) *session.Store {
	if c.Sessions == 0 {
		c.Sessions = 10_000
	}
	table := session.NewTable(session.NewIncarnation(), c.Sessions)
	return session.NewStore(locked.NewMap(), table)
}
