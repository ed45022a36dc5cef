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
// Groups that already belong to one store must keep working together, even if different users run them. So a
// request that names a user also carries the ID of the sender's store. A node of that store serves the request,
// whichever user it names. A group that has not joined a store yet sends no store ID.

// userHeader is the HTTP header for an operating-system user ID. In a request, it says which user's nodes the
// request is meant for. If a node run by a different user gets the request, the node refuses it, and puts its own
// user's ID into this header of the response. No other response has the header.
const userHeader = "User"

// storeHeader is the HTTP header that says which store the sender belongs to. Its value is "id=" followed by the
// store's ID, which can be empty: see rebalance.ShardMap.Store.
const storeHeader = "Store"

// IdentifyUser sets the ID of the operating-system user who runs this program. If onlyOwn is true, our requests are
// served only by that user's nodes, and by nodes of our own store. IdentifyUser must be called before b is used.
func (b *Book) IdentifyUser(user string, onlyOwn bool) { b.user, b.onlyOwn = user, onlyOwn }

// FollowUser is for a client that explicitly connects to the nodes at urls, a comma-separated list. If another
// user turns out to run those nodes, our requests name that user from then on, instead of the user who runs this
// program. So the client can use that user's store, but still cannot reach a third user's nodes by accident.
// FollowUser must be called before b is used.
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

// storeName returns the value for the HTTP header "Store": "id=" followed by the ID of this program's store. It
// returns "" if the store is not known yet.
func (b *Book) storeName() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.store
}

// guardUser wraps an HTTP handler, to refuse any request that is meant for another user's nodes. A request whose
// sender belongs to the same store as this node is always let through.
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

// CheckUser returns an error if another user's node has answered at one of the group's addresses, and none of the
// group's own nodes answered the last poll. CheckUser sends no request: it uses the responses that the book has
// recorded.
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
