//go:build !js

package addressbook

import (
	"cmp"
	"fmt"
	"net/http"
	"net/url"

	"zeyrho/steps/03-server/server"
	"zeyrho/steps/08-transactions/shards/rebalance"
	"zeyrho/steps/support/saved"
)

// All users of a machine have the same default ports and the same default -cluster. If one user starts group a
// and another starts group b, the two groups would form one store by accident. So a request may also name the
// user whose nodes it is meant for. That prevents accidents, not attacks: anybody can leave the header out.
//
// Groups that already belong to one store must keep working together, whoever runs them. So a request that names a
// user also names its sender's store, and any node of that store serves it. A group that has not joined a store yet
// sends no store ID.

// userHeader is the HTTP header for an operating-system user ID. In a request, it names the user whose nodes the
// request is meant for. A response has it only if the node belongs to another user, and has refused the request.
const userHeader = "User"

// storeHeader is the HTTP header for the ID of the sender's store, as id=ID. The ID may be empty: see rebalance.ShardMap.
const storeHeader = "Store"

// IdentifyUser sets the ID of the operating-system user who runs this program. If onlyOwn is true, our requests are
// served only by that user's nodes, and by nodes of our own store. IdentifyUser must be called before b is used.
func (b *Book) IdentifyUser(user string, onlyOwn bool) { b.user, b.onlyOwn = user, onlyOwn }

// FollowUser makes our requests carry the ID of the user who runs the nodes at urls, URL[,URL...], instead of
// the user who runs this program. Somebody who explicitly connects to another user's nodes wants that user's
// store, but should still not reach a third user's nodes. It must be called before b is used.
func (b *Book) FollowUser(urls string) {
	for _, at := range saved.List(urls) {
		if address, err := Address(at); err == nil {
			b.followedNodes = append(b.followedNodes, address)
		}
	}
}

// targetUser returns the ID of the user whose nodes our requests are meant for, to be sent in the header User.
func (b *Book) targetUser() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return cmp.Or(b.followedUser, b.user)
}

// IdentifyStore records which store this program belongs to, taking the ID from the given group state. It does
// nothing if that group has no shard map yet.
func (b *Book) IdentifyStore(state rebalance.State) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if state.Joined() {
		b.store = "id=" + url.QueryEscape(state.ShardMap.Store)
	}
}

// learnStore sets a client's store ID from the reports of the nodes. In a node it does nothing, because a node
// takes the ID only from its own log.
func (b *Book) learnStore(reports []report) {
	b.mu.Lock()
	isClient := b.ownAddress == ""
	b.mu.Unlock()
	if !isClient {
		return
	}
	for _, r := range reports {
		b.IdentifyStore(r.State)
	}
}

// storeName returns the ID of this program's store as the HTTP header Store carries it, id=ID, or "" if the store
// is not known yet.
func (b *Book) storeName() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.store
}

// guardUser wraps an HTTP handler so that it refuses requests that are meant for another user's nodes, unless they
// come from this node's own store.
func (b *Book) guardUser(inner http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		meant, store := r.Header.Get(userHeader), r.Header.Get(storeHeader)
		sameStore := store != "" && store == b.storeName()
		if b.user == "" || meant == "" || meant == b.user || sameStore {
			inner.ServeHTTP(w, r)
			return
		}

		w.Header().Set(userHeader, b.user)
		server.NewProblem(http.StatusServiceUnavailable, codeOtherCluster, "%v", b.otherUserError(r.Host, b.user)).ServeHTTP(w, r)
	})
}

// CheckUser returns an error if the only answers from the addresses of a group came from another user's nodes.
// It uses the responses that the book has recorded, and sends no request.
func (b *Book) CheckUser(group string) error {
	for _, address := range b.known()[group] {
		b.mu.Lock()
		user, ownAnswered := b.otherUsers[address], b.alive[group] != ""
		b.mu.Unlock()
		if user != "" && !ownAnswered {
			return b.otherUserError(address, user)
		}
	}
	return nil
}

func (b *Book) otherUserError(address, user string) error {
	return fmt.Errorf("the node at %s belongs to another user (uid %.20s); choose other ports with -groups, or, to share a store, give all its groups and shells -cluster %s (make run-8 takes no flags: use go run ./steps/08-transactions)",
		address, user, nameIn(b.clusterName()))
}
