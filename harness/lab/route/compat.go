// Package route only forwards to steps/05-replication/route, the client of several servers.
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
