//go:build !js

package addressbook

import (
	"net/url"
)

// A node can poll only the groups whose addresses are in its address book, and that is not always enough. Suppose
// group a gives keys to a new group c, and a is then restored from an older backup. Now a has never heard of c, so
// a would never learn of the move. Or a knows of c, but c has since replaced all its nodes.
//
// So every poll also carries the sender's group name and addresses. When c polls a, a learns where c is.

// askerHeader identifies the node that sends a poll: store=ID&group=NAME&at=HOST:PORT&at=...
const askerHeader = "Asker"

// setIntroduction sets the value of the HTTP header Asker, which tells the nodes that we poll how to reach our group.
// Its argument is this node's own answer to GET /addresses. The header lists the group's members from that answer
// first, and then any other addresses that the address book has for the group.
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
