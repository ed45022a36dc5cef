package mvcc

import "zeyrho/steps/01-map/kv"

// maxWritten limits the memory that old read snapshots keep alive. A read snapshot is dropped once more than
// maxWritten bytes have been written to the map since the snapshot was taken.
//
// Each write counts as the size of its value plus copyCost (8 KiB), an allowance for the tree nodes that the write
// copies. So there are at most 64 MiB / 8 KiB = 8192 read snapshots.
var maxWritten = 64 << 20

const copyCost = 8 << 10

// countBytesAndEvict adds the estimated memory cost of the commands to m.bytesWritten. Then it drops a read
// snapshot if more than maxWritten bytes have been written since that snapshot was taken.
func (m *Map) countBytesAndEvict(commands ...kv.Command) {
	m.bytesWritten += copyCost
	for _, c := range commands {
		m.bytesWritten += len(c.Value) + copyCost
		if len(m.snapshots) > 0 { // a snapshot may keep the overwritten value in memory, so count that too
			m.bytesWritten += len(m.find(c.Key).Value)
		}
	}

	for len(m.snapshots) > 0 && m.bytesWritten-m.snapshots[0].bytesWritten > maxWritten {
		m.snapshots[0] = snapshot{} // so that the garbage collector can free its tree
		m.snapshots = m.snapshots[1:]
	}
}
