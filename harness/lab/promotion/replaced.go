package promotion

import "zeyrho/steps/05-replication/node"

// markReplaced marks the logs on disks that have been replaced as torn. Such a disk lacks whatever its
// successor has acknowledged, and only the other nodes know of that successor.
func markReplaced(nodes []Node) {
	var records node.Replacements
	for _, n := range nodes {
		records, _ = records.With(n.Replacements...)
	}
	for i, n := range nodes {
		id, _ := node.ParseID(n.Name) // no record is about 0
		if records.Outdated(id, n.Disk) {
			nodes[i].Torn = true
		}
	}
}
