// Package route answers: where is the client of several servers? In steps/05-replication/route.
// This package only forwards to it.
package route

import (
	"zeyrho/steps/03-server/client"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/05-replication/route"
)

// Dial is [route.Dial].
func Dial(address string, level replication.Level, c client.Config) (*client.Client, error) {
	return route.Dial(address, level, c)
}

// Follow is [route.Follow].
func Follow(address string, current func() []string, level replication.Level, c client.Config) (*client.Client, error) {
	return route.Follow(address, current, level, c)
}
