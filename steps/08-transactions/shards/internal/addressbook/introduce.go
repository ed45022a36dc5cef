//go:build !js

package addressbook

import (
	"net/url"
)

// Polling reaches only the groups that the book knows of. Suppose group a gives keys to a new group c, and is
// then restored from an older backup. It has never heard of c, so it would never learn of the move. Or a's
// addresses for c may date from before c replaced its nodes. So a node that polls also introduces itself: it
// sends its group's name and addresses.

// askerHeader identifies the node that sends a poll: store=ID&group=NAME&at=HOST:PORT&at=...
const askerHeader = "Asker"

// setIntroduction sets the value of the HTTP header Asker, which gives this group's addresses to the nodes that
// we poll. The header lists the members in this node's report (the parameter own), and then any other nodes of
// its group that are in the book.
func (b *Book) setIntroduction(own report) {
	at := addresses{}
	at.add(own.Group, own.members()...)
	at.add(own.Group, b.known()[own.Group]...)

	b.mu.Lock()
	defer b.mu.Unlock()
	b.self = url.Values{"store": {own.State.ShardMap.Store}, "group": {own.State.Group}, "at": at[own.Group]}
}

// introduction returns this node's store ID, group name and group addresses, encoded for the HTTP header Asker.
func (b *Book) introduction() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.self.Encode()
}

// learnAsker adds to the book the addresses that a polling node has sent in its header Asker. It does so only if
// the sender's group belongs to this store, and none of that group's nodes answered our last poll.
func (b *Book) learnAsker(header string) {
	asker, _ := url.ParseQuery(header) // a malformed header has no group, and is ignored
	group := asker.Get("group")

	b.mu.Lock()
	defer b.mu.Unlock()
	sameStore := asker.Get("store") != "" && asker.Get("store") == b.self.Get("store")
	if sameStore && group != "" && b.alive[group] == "" {
		b.learnt.add(group, asker["at"]...)
	}
}
