package host

import (
	"fmt"
	"maps"
	"net/http"

	"zeyrho/steps/05-replication/replication"
)

// Promote returns the handler that makes this node the leader, by calling the function promote on the
// node's loop. The handler answers with the new term.
//
// An operator first sends POST /fence, which moves the node to a new term, and then compares the nodes' logs. The
// request to promote can name that term, as in /promote?epoch=2.n3. If the node is no longer in that term, the
// request is refused: another node might have led since then, so the comparison would be out of date.
func Promote(h *Host, promote func() error) Handler {
	return func(r *http.Request) (any, error) {
		answer := map[string]string{}
		err := h.Do(r.Context(), func() error {
			fenced := r.URL.Query().Get("epoch")
			if fenced != "" && fenced != h.Node.Term.String() {
				return fmt.Errorf("%v is in term %v, not in %.40q: compare the logs again", h.Node.Self, h.Node.Term, fenced)
			}
			err := promote()
			answer["epoch"] = h.Node.Term.String()
			return err
		})
		return answer, err
	}
}

// Fence returns the handler for POST /fence. The handler moves this node to the next term without making it
// leader. From then on the node rejects the leaders of all earlier terms. The response is the node's status.
func Fence(h *Host, module *replication.Replication) Handler {
	return func(r *http.Request) (any, error) {
		answer := Status{}
		err := h.Do(r.Context(), func() error {
			module.ObserveTerm(h.Node.Term.Next(h.Node.Self))
			maps.Copy(answer, h.nodeStatus())
			return nil
		})
		return answer, err
	}
}
