package command

import (
	"maps"

	host05 "zeyrho/steps/05-replication/host"
	"zeyrho/steps/05-replication/node"
)

// mapStatus reports the fields of the node's map, such as the number of prepared transactions.
func mapStatus(n *node.Node) func(host05.Status) {
	return func(s host05.Status) {
		if n.Machine == nil { // it has no data yet, or is the control plane
			return
		}
		if m, ok := n.Machine.Map.(interface{ Status() host05.Status }); ok {
			maps.Copy(s, m.Status())
		}
	}
}
