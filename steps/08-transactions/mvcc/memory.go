package mvcc

import "zeyrho/steps/01-map/kv"

// maxWritten limits how many bytes may be written before a read snapshot is dropped. A write counts
// as its value plus copyCost, an allowance for the tree nodes that it may have to copy.
// So there are at most 8192 read snapshots.
var maxWritten = 64 << 20

const copyCost = 8 << 10

// countBytesAndEvict adds the cost of the commands to bytesWritten, and evicts the read snapshots
// that are now more than maxWritten bytes behind.
func (m *Map) countBytesAndEvict(commands ...kv.Command) {
	m.bytesWritten += copyCost
	for _, c := range commands {
		m.bytesWritten += len(c.Value) + copyCost
		if len(m.snapshots) > 0 { // the snapshots keep the old value alive
			m.bytesWritten += len(m.find(c.Key).Value)
		}
	}

	for len(m.snapshots) > 0 && m.bytesWritten-m.snapshots[0].bytesWritten > maxWritten {
		m.snapshots[0] = snapshot{} // so that the garbage collector can free its tree
		m.snapshots = m.snapshots[1:]
	}
}
