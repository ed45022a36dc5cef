//go:build !js

package addressbook

import (
	"cmp"
	"net/http"
	"slices"

	"zeyrho/steps/03-server/server"
)

// A map file may name a node of another store by mistake. So every request to a group names the cluster
// that it is meant for, as in the flag -cluster, and a node refuses those that are meant for another. A
// request that names none, such as curl's, is served.

const (
	// clusterHeader carries a cluster's name: see stamped. An answer has it if its request did.
	clusterHeader = "Cluster"
	// anyCluster stands in for the name until a client knows it. No escaped name looks like it.
	anyCluster = "?"

	codeOtherCluster server.Code = "other-cluster"
)

// Identify sets the name of the book's cluster, and the URL of the node that keeps the book, if any.
// Without it, the book takes the name that it hears first.
func (b *Book) Identify(cluster, self string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.cluster = stamped(cluster)
	b.home, _ = Address(self) // "" in a client
}

// clusterName returns the value of clusterHeader.
func (b *Book) clusterName() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.cluster
}

// hear records which cluster and user the node at address belongs to, if its answer says so.
func (b *Book) hear(address string, answer http.Header) {
	names := answer.Values(clusterHeader)

	b.mu.Lock()
	defer b.mu.Unlock()
	if len(names) > 0 && b.cluster == anyCluster {
		b.cluster = names[0]
	}
	b.otherUsers[address] = answer.Get(userHeader)
	if slices.Contains(b.chosen, address) {
		b.followed = cmp.Or(b.otherUsers[address], b.followed)
	}
	otherCluster := len(names) > 0 && names[0] != b.cluster
	b.foreign[address] = otherCluster || b.otherUsers[address] != ""
	b.heardOfRestore = b.heardOfRestore || answer.Get(historyHeader) != ""
}

// Foreign reports whether the node at address, HOST:PORT, belonged to another cluster or user when it last answered.
func (b *Book) Foreign(address string) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.foreign[address]
}

// Wrap returns a transport whose requests name the book's cluster, and perhaps its user and its store.
func (b *Book) Wrap(t http.RoundTripper) http.RoundTripper { return clusterTransport{t, b} }

type clusterTransport struct {
	inner http.RoundTripper
	book  *Book
}

// CloseIdleConnections passes http.Client's call on to the wrapped transport.
func (t clusterTransport) CloseIdleConnections() {
	(&http.Client{Transport: t.inner}).CloseIdleConnections()
}

// RoundTrip implements http.RoundTripper.
func (t clusterTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	r.Header.Set(clusterHeader, t.book.clusterName())
	if t.book.onlyOwn {
		r.Header.Set(userHeader, t.book.meantUser())
		r.Header.Set(storeHeader, t.book.storeName())
	}
	resp, err := t.inner.RoundTrip(r)
	if err == nil {
		t.book.hear(r.URL.Host, resp.Header)
		t.book.explainOtherRelease(r, resp)
	}
	return resp, err
}

// Guard passes inner only the requests that are meant for this node. The user is checked first, so that a
// client never takes the name of another user's cluster.
func (b *Book) Guard(inner http.Handler) http.Handler { return b.guardUser(b.guardCluster(inner)) }

// guardCluster refuses requests that are meant for another cluster and leaves the rest to inner. The status is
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
			server.NewProblem(http.StatusServiceUnavailable, codeOtherCluster, why, r.Host, unstamped(own), unstamped(meant[0])).ServeHTTP(w, r)
			return
		}
		if history := b.history(); history != "" {
			w.Header().Set(historyHeader, history)
		}
		inner.ServeHTTP(w, r)
	})
}
