//go:build !js

package partition

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/url"

	"zeyrho/steps/01-map/saved"
	"zeyrho/steps/03-server/server"
)

// redirect returns the answer that sends a client to the first node of g.
func redirect(g Group) error {
	p := server.NewProblem(http.StatusTemporaryRedirect, CodeOther, "group %q has that, at %s", g.Name, g.At)
	p.Elsewhere = saved.List(g.At)[0]
	return p
}

// Dial connects only to the servers of the groups, wherever an answer may point: see client.Config.
func (all Groups) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	if !all.hasServer(address) {
		return nil, fmt.Errorf("%s is in none of the groups, so it was not asked", address)
	}
	return new(net.Dialer).DialContext(ctx, network, address)
}

// hasServer reports whether a node of some group is at address, which is HOST:PORT.
func (all Groups) hasServer(address string) bool {
	for _, g := range all {
		for _, at := range saved.List(g.At) {
			u, err := url.Parse(at)
			if err != nil {
				continue
			}
			if u.Host == address || u.Host+":80" == address {
				return true
			}
		}
	}
	return false
}
