//go:build !js

package partition

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strings"

	"zeyrho/steps/01-map/saved"
	"zeyrho/steps/03-server/server"
)

// redirect returns the answer that sends a client to a node of g that is alive. If none is known to
// be, it names the first.
func (s *Store) redirect(ctx context.Context, g Group) error {
	at, elsewhere := g.At, strings.TrimRight(saved.List(g.At)[0], "/")
	if s.book != nil {
		if address := s.book.living(ctx, g.Name); address != "" {
			elsewhere = "http://" + address
		}
	}
	if !hasNode(saved.List(at), elsewhere) {
		at = elsewhere
	}

	p := server.NewProblem(http.StatusTemporaryRedirect, CodeOther, "group %q has that, at %s", g.Name, at)
	p.Elsewhere = elsewhere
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
	return slices.ContainsFunc(all, func(g Group) bool { return hasNode(saved.List(g.At), "http://"+address) })
}

// hasNode reports whether one of urls means the same node as at, however they are spelt.
func hasNode(urls []string, at string) bool {
	want, err := Address(at)
	return err == nil && slices.ContainsFunc(urls, func(url string) bool {
		address, _ := Address(url) // "" matches nothing
		return address == want
	})
}
