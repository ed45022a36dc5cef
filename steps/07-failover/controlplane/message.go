package controlplane

import (
	"reflect"
	"time"

	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/07-failover/members"
)

// Report tells the control plane the state of a server. Reporting a term is a promise, like a vote: the server
// accepts nothing more from earlier terms. The field Last is the end of its log, read after it entered that term.
type Report struct {
	Term      node.Term // the latest term that the server has entered
	Leads     bool      // whether the server leads Term
	Followed  bool      // whether the server leads, and a quorum has replied to it within the last timeout
	Over      bool      // whether Term names this server as leader, but it has stepped down or restarted since
	Last      node.Position
	LostIn    node.Term `json:",omitempty"` // the latest term in which the server may have acknowledged entries that it has since lost; 0 if none
	Disk      uint64
	ClusterID string
	Voters    []members.Voter // the voters, according to the server's log
	Heard     time.Duration   // the plane's timestamp, echoed from the last Order that the server received
}

// Order tells a server to enter a term, or to lead a term it has already entered. Only a server with
// the disk ID in Disk obeys it: if the disk was replaced, the order may be based on data that is gone.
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
