package controlplane

import (
	"reflect"
	"time"

	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/07-failover/members"
)

// Report tells the plane the state of a server. Reporting a term is a promise, like a vote: the server
// accepts nothing more from earlier terms. Last is the end of its log, read after it entered Term.
type Report struct {
	Term      node.Term // the latest term that the server has entered
	Leads     bool      // whether the server leads Term
	Followed  bool      // whether it leads and a quorum has answered it lately
	Over      bool      // whether Term names this server as leader, but it has stepped down or restarted since
	Last      node.Position
	LostIn    node.Term `json:",omitempty"` // not 0 if its log may have lost acknowledged entries: see node.HardState.LostIn
	Disk      uint64
	ClusterID string
	Voters    []members.Voter // the voters, according to its log
	Heard     time.Duration   // the plane's clock, as of the last Order
}

// Order tells a server to enter a term, or to lead a term it has already entered. Only a server with
// the given Disk obeys it, because an order may rest on what the server's previous disk held.
type Order struct {
	Disk uint64
	Term node.Term
	Lead bool
	Now  time.Duration // the plane's clock
}

// Kinds lists the types of these messages.
var Kinds = []reflect.Type{reflect.TypeFor[Report](), reflect.TypeFor[Order]()}

// differsInRole reports whether r and other differ in something that the plane must hear at once.
func (r Report) differsInRole(other Report) bool {
	return r.Term != other.Term ||
		r.Leads != other.Leads ||
		r.Followed != other.Followed ||
		r.Over != other.Over
}
