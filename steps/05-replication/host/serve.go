package host

import (
	"reflect"
	"slices"

	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/05-replication/store"
)

// Kinds returns the types of the messages that the nodes of this step send each other.
func Kinds() []reflect.Type {
	return append(slices.Clone(replication.Kinds), reflect.TypeFor[replication.Inquiry](), reflect.TypeFor[replication.Progress]())
}

// Serve gives h its node, and this step's status, news and routes.
func Serve(h *Host, n *store.Node) {
	r := n.Replication
	h.Node = &n.Node
	n.Modules = append(n.Modules, replication.NewResumption(r)) // only after a restore

	h.AddStatus(ReplicationStatus(r))
	h.AddNews(RoleNews(r.Replica))

	h.Handle("POST", "/promote", Promote(h, r.Promote))
	h.Handle("POST", "/fence", Fence(h, r))
}
