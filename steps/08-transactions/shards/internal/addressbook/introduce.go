//go:build !js

package addressbook

import (
	"net/url"
)

// Asking finds only the groups that the book knows of. Suppose group a gives keys to a new group c,
// and is then restored from an older copy. It has never heard of c, so it would never learn of the move.
// Or a's map may be from before c replaced its nodes. So a node that asks also says who and where it is.

// askerHeader carries an introduction: store=ID&group=NAME&at=HOST:PORT&at=...
const askerHeader = "Asker"

// introduceAs sets what a node says about itself when it asks for a report. It names the members in
// its own report, and then any other nodes of its group that are in the book.
func (b *Book) introduceAs(own report) {
	at := addresses{}
	at.add(own.Group, own.members()...)
	at.add(own.Group, b.known()[own.Group]...)

	b.mu.Lock()
	defer b.mu.Unlock()
	b.self = url.Values{"store": {own.State.ShardMap.Store}, "group": {own.State.Group}, "at": at[own.Group]}
}

// introduction returns the value of askerHeader.
func (b *Book) introduction() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.self.Encode()
}

// meet enters the group that a value of askerHeader names, if that belongs to this store and none of its
// nodes has answered.
func (b *Book) meet(header string) {
	asker, _ := url.ParseQuery(header) // a garbled header names no group
	group := asker.Get("group")

	b.mu.Lock()
	defer b.mu.Unlock()
	sameStore := asker.Get("store") != "" && asker.Get("store") == b.self.Get("store")
	if sameStore && group != "" && b.alive[group] == "" {
		b.learnt.add(group, asker["at"]...)
	}
}
