package controlplane

import (
	"reflect"
	"time"

	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/07-failover/members"
)

// Report tells the control plane the state of a server. By reporting a term, the server promises to accept nothing
// more from earlier terms, as it would by voting. The field Last is the end of the server's log, which the server
// reads after it has entered the reported term.
type Report struct {
	Term      node.Term // the latest term that the server has entered
	Leads     bool      // whether the server leads Term
	Followed  bool      // whether the server leads, and a quorum has replied to it within the last timeout
	Over      bool      // whether this server was made the leader of Term, but has since stepped down or restarted
	Last      node.Position
	LostIn    node.Term `json:",omitempty"` // 0, unless the server's disk may have lost acknowledged entries; then the latest term in which it may have acknowledged them
	Disk      uint64
	ClusterID string
	Voters    []members.Voter // the voters, according to the server's log
	Heard     time.Duration   // a time on the control plane's clock: Order.Now of the last Order that the server received
}

// Order tells a server to enter a term, or to lead a term that it has already entered. The server obeys only if
// its disk ID equals the field Disk. If its disk was replaced, the order may be based on data that is gone.
type Order struct {
	Disk uint64
	Term node.Term
	Lead bool
	Now  time.Duration // the control plane's clock when it sent this order; the server echoes it in Report.Heard
}

// Kinds lists the types of this package's messages.
var Kinds = []reflect.Type{reflect.TypeFor[Report](), reflect.TypeFor[Order]()}

// differsInRole reports whether two reports differ in the server's term or role. The control plane must hear of such a change at once.
func (r Report) differsInRole(other Report) bool {
	return r.Term != other.Term ||
		r.Leads != other.Leads ||
		r.Followed != other.Followed ||
		r.Over != other.Over
}
