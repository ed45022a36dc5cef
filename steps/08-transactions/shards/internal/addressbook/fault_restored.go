//go:build !js

package addressbook

// A backup has the original store's addresses in its log. Suppose somebody tests a backup while the original
// is running, with a shard map file that lacks group b. If the restored group a looked for b at the addresses
// in its log, it would find the original's b, and would send writes there.
//
// So a restored group ignores the addresses in logged shard maps, and so does any client or node that has had
// a response from that group. Addresses then come only from shard map files, from the operator who adds a group, and
// from running nodes, which send their own group's addresses with every poll (introduce.go).

// historyHeader is the HTTP header that marks a response as coming from a group that was restored from a backup.
// Its value is the group's history ID, which changes with every restore. A node sends this header only in response
// to a request that has the header "Cluster".
const historyHeader = "History"

// IdentifyHistory tells the book how to find out whether its node was restored from a backup. The given function
// returns the history ID, which changes with every restore, or "" if the node was never restored. The book needs a
// function rather than a string because a node that starts with an empty directory learns the ID only later.
// IdentifyHistory must be called before b is used.
func (b *Book) IdentifyHistory(history func() string) { b.history = history }

// EnterLogged adds a group's addresses, taken from a shard map in some group's log. It does nothing if this node
// was restored from a backup, or if the book has had a response from a restored node. After a restore, the logged
// addresses might lead to the original store, from which the backup was taken.
func (b *Book) EnterLogged(group, urls string) {
	b.mu.Lock()
	restored := b.sawRestore
	b.mu.Unlock()

	if !restored && b.history() == "" {
		b.Enter(group, urls)
	}
}

// Has reports whether the book has an address for the group.
func (b *Book) Has(group string) bool { return len(b.known()[group]) > 0 }
