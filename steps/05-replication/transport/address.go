package transport

import (
	"net"

	"zeyrho/steps/05-replication/node"
)

// A node must be able to answer whoever writes to it. Say n4 joins while n3 is down, and later leads.
// n4's address is in the log, but n3 gets that log only by answering n4.
//
// So a node that has no Address of its own to announce passes on the address under which the members
// list it. Its list may be out of date as well, so the receiver uses that address only if it knows no
// other, or if nobody listens at the other.

// listedAddress returns the address that this node passes on, or "" if there is none or no need.
func (t *Transport) listedAddress() string {
	if t.Address != "" {
		return ""
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.listed
}

// addressToRecord returns the address to record for the sender of in. "" means no change.
func (t *Transport) addressToRecord(in batch) string {
	isStranger := t.Peer(in.Self).Address == ""
	if in.Address == "" && isStranger {
		return in.Listed
	}
	return in.Address
}

// connect dials a peer at its recorded address and, if that fails, at the address that it passed on.
func (t *Transport) connect(id node.ID) (net.Conn, error) {
	var recorded, listed string
	t.note(id, func(p *peer) {
		recorded = p.Address
		listed = p.listed
	})

	conn, err := t.Dial("tcp", recorded, peerTimeout)
	hasAlternative := listed != "" && listed != recorded
	if err != nil && hasAlternative {
		return t.Dial("tcp", listed, peerTimeout)
	}
	return conn, err
}
