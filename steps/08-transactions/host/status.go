// Package host answers: what does step 08 add to the status of step 07?
//
// The new routes are in the packages wire and partition, and command/serve.go puts them together.
package host

import (
	"maps"

	host05 "zeyrho/steps/05-replication/host"
	"zeyrho/steps/05-replication/node"
)

// MapStatus reports the fields of the node's map, such as the number of prepared transactions.
func MapStatus(n *node.Node) func(host05.Status) {
	return func(s host05.Status) {
		if n.Machine == nil { // it has no data yet, or is the control plane
			return
		}
		if m, ok := n.Machine.Map.(interface{ Status() host05.Status }); ok {
			maps.Copy(s, m.Status())
		}
	}
}
