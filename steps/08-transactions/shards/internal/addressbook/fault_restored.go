//go:build !js

package addressbook

// A backup has the original's addresses in its log. Suppose it is tried beside the original, with a map
// file that lacks group b. If the copy of group a looked for b where its shard map says, it would find the
// original's b, and would send writes there.
//
// So once a group has been restored, it takes no address from a shard map, and nor does whoever it answers.
// Addresses then come from map files, from the person who adds a group, and from running nodes: every group
// introduces itself (introduce.go).

// historyHeader is in the answers of a restored group, if their requests name a cluster. It carries the group's history.
const historyHeader = "History"

// IdentifyHistory sets the history of the node that keeps the book, which is "" if the node was never restored.
// An empty directory gets its history later, so the book asks whenever it needs to know. It must be called
// before b is used.
func (b *Book) IdentifyHistory(history func() string) { b.history = history }

// EnterLogged is Enter for the addresses in a shard map.
func (b *Book) EnterLogged(group, urls string) {
	b.mu.Lock()
	restored := b.heardOfRestore
	b.mu.Unlock()

	if !restored && b.history() == "" {
		b.Enter(group, urls)
	}
}

// Has reports whether the book has an address for the group.
func (b *Book) Has(group string) bool { return len(b.known()[group]) > 0 }
