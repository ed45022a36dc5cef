//go:build !js

package addressbook

import (
	"cmp"
	"net/http"
	"slices"

	"zeyrho/steps/03-server/server"
)

// A shard map file may list a node of another store by mistake. So every request to a group carries the name of
// the cluster that the sender wants to reach, from the flag -cluster. A node refuses a request that names a
// different cluster. It serves a request that names no cluster, such as one from curl.

const (
	// clusterHeader is the HTTP header that carries a cluster's name and protocol version: see clusterValue. A
	// response has this header if the request did.
	clusterHeader = "Cluster"
	// anyCluster is the value of the header Cluster until a client has learnt the cluster's name. No real name can
	// equal it, because names are URL-escaped.
	anyCluster = "?"

	codeOtherCluster server.Code = "other-cluster"
)

// Identify sets the name of the book's cluster, and the URL of the node that owns the book ("" in a client).
// If Identify is never called, the book adopts the cluster name in the first response that has one.
func (b *Book) Identify(cluster, self string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.cluster = clusterValue(cluster)
	b.ownAddress, _ = Address(self) // "" in a client
}

// clusterName returns the protocol version and name of the book's cluster, PROTOCOL:NAME, as sent in the HTTP
// header Cluster. It returns "?" while the name is not known.
func (b *Book) clusterName() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.cluster
}

// recordResponse records what the headers of a response say about the node at address: its cluster, its user,
// and whether it was restored from a backup.
func (b *Book) recordResponse(address string, answer http.Header) {
	names := answer.Values(clusterHeader)

	b.mu.Lock()
	defer b.mu.Unlock()
	if len(names) > 0 && b.cluster == anyCluster {
		b.cluster = names[0]
	}
	b.otherUsers[address] = answer.Get(userHeader)
	if slices.Contains(b.followedNodes, address) {
		b.followedUser = cmp.Or(b.otherUsers[address], b.followedUser)
	}
	otherCluster := len(names) > 0 && names[0] != b.cluster
	b.foreign[address] = otherCluster || b.otherUsers[address] != ""
	b.sawRestore = b.sawRestore || answer.Get(historyHeader) != ""
}

// Foreign reports whether the node at address, HOST:PORT, belonged to another cluster or user when it last answered.
func (b *Book) Foreign(address string) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.foreign[address]
}

// Wrap returns a transport that adds the cluster's name to the headers of each request. If IdentifyUser was called
// with onlyOwn set, the transport also adds the user ID and the store ID. It passes the headers of each response
// to recordResponse, so that the book learns which cluster and user the node belongs to.
func (b *Book) Wrap(t http.RoundTripper) http.RoundTripper { return clusterTransport{t, b} }

type clusterTransport struct {
	inner http.RoundTripper
	book  *Book
}

// CloseIdleConnections closes the idle connections of the wrapped transport. An http.Client calls this method.
func (t clusterTransport) CloseIdleConnections() {
	(&http.Client{Transport: t.inner}).CloseIdleConnections()
}

// RoundTrip implements http.RoundTripper.
func (t clusterTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	r.Header.Set(clusterHeader, t.book.clusterName())
	if t.book.onlyOwn {
		r.Header.Set(userHeader, t.book.targetUser())
		r.Header.Set(storeHeader, t.book.storeName())
	}
	resp, err := t.inner.RoundTrip(r)
	if err == nil {
		t.book.recordResponse(r.URL.Host, resp.Header)
		t.book.explainOtherRelease(r, resp)
	}
	return resp, err
}

// Guard wraps an HTTP handler so that it refuses requests that are meant for another user or cluster. The user is
// checked first, so that a client never learns and adopts the name of another user's cluster.
func (b *Book) Guard(inner http.Handler) http.Handler { return b.guardUser(b.guardCluster(inner)) }

// guardCluster wraps an HTTP handler so that it refuses requests that are meant for another cluster. The status is
// 503, so that a client tries the next address.
func (b *Book) guardCluster(inner http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		own, meant := b.clusterName(), r.Header.Values(clusterHeader)
		if own == anyCluster || len(meant) == 0 {
			inner.ServeHTTP(w, r)
			return
		}

		w.Header().Set(clusterHeader, own)
		if isOtherRelease(own, meant[0]) {
			b.refuseOtherRelease(r.Host).ServeHTTP(w, r)
			return
		}
		if meant[0] != own && meant[0] != anyCluster {
			const why = "the node at %s belongs to cluster %q, not to %.80q; correct the shard map file, or give all groups of one store the same -cluster"
			server.NewProblem(http.StatusServiceUnavailable, codeOtherCluster, why, r.Host, nameIn(own), nameIn(meant[0])).ServeHTTP(w, r)
			return
		}
		if history := b.history(); history != "" {
			w.Header().Set(historyHeader, history)
		}
		inner.ServeHTTP(w, r)
	})
}
