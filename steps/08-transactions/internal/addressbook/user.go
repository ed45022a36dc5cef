//go:build !js

package addressbook

import (
	"fmt"
	"net/http"

	"zeyrho/steps/03-server/server"
)

// All users of a machine have the same default ports and the same default -cluster. If one starts
// group a and another group b, the two would make one store. So a request may also name the user whose
// nodes it is meant for. That prevents an accident, not an attack: anybody can leave the name out.

// userHeader carries a user's ID. In a request, that is the user whose nodes it is meant for. An answer
// has it only if the node belongs to another user, and has refused.
const userHeader = "User"

// IdentifyUser sets the user who runs this program. If onlyOwn is true, requests are meant only for that
// user's nodes. It must be called before b is used.
func (b *Book) IdentifyUser(user string, onlyOwn bool) { b.user, b.onlyOwn = user, onlyOwn }

// guardUser refuses requests that are meant for another user's nodes and leaves the rest to inner.
func (b *Book) guardUser(inner http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		meant := r.Header.Get(userHeader)
		if b.user == "" || meant == "" || meant == b.user {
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
	return fmt.Errorf("the node at %s belongs to another user (uid %.20s); choose other ports with -groups, or, to share a store, give all its groups and shells -cluster %s",
		address, user, b.clusterName())
}
