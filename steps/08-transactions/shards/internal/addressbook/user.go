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

// All users of a machine have the same default ports and the same default -cluster. If one starts
// group a and another group b, the two would make one store. So a request may also name the user whose
// nodes it is meant for. That prevents an accident, not an attack: anybody can leave the name out.
//
// Groups that already are one store are no strangers, whoever runs them. So such a request also names its
// sender's store, and a node of that store serves it. A group that has not joined a store names none.

// userHeader carries a user's ID. In a request, that is the user whose nodes it is meant for. An answer
// has it only if the node belongs to another user, and has refused.
const userHeader = "User"

// storeHeader carries the identity of the sender's store, as id=ID. The ID may be empty: see rebalance.ShardMap.
const storeHeader = "Store"

// IdentifyUser sets the user who runs this program. If onlyOwn is true, requests are meant only for that
// user's nodes, and for nodes of the same store. It must be called before b is used.
func (b *Book) IdentifyUser(user string, onlyOwn bool) { b.user, b.onlyOwn = user, onlyOwn }

// FollowUser makes requests name the user who runs the nodes at urls, URL[,URL...], if that is not this
// program's. A person who names those nodes means their store, and still no third user's. It must be
// called before b is used.
func (b *Book) FollowUser(urls string) {
	for _, at := range saved.List(urls) {
		if address, err := Address(at); err == nil {
			b.chosen = append(b.chosen, address)
		}
	}
}

// meantUser returns the value of a request's userHeader.
func (b *Book) meantUser() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return cmp.Or(b.followed, b.user)
}

// IdentifyStore sets the store that this program belongs to, if the group with that state has joined one.
func (b *Book) IdentifyStore(state rebalance.State) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if state.Joined() {
		b.store = "id=" + url.QueryEscape(state.ShardMap.Store)
	}
}

// learnStore gives a client the store of the nodes that serve it. A node goes only by its own log.
func (b *Book) learnStore(reports []report) {
	b.mu.Lock()
	isClient := b.home == ""
	b.mu.Unlock()
	if !isClient {
		return
	}
	for _, r := range reports {
		b.IdentifyStore(r.State)
	}
}

// storeName returns the value of storeHeader, or "" if the store is not known.
func (b *Book) storeName() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.store
}

// guardUser refuses the requests of another user's store and leaves the rest to inner.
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

// CheckUser returns an error if the only answers from the addresses of a group came from another user's
// nodes. It goes by what the book last heard, and asks nobody.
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
		address, user, unstamped(b.clusterName()))
}
