package transport

import (
	"net"

	"zeyrho/steps/05-replication/node"
)

// A node must be able to reply to any node that contacts it. Say n4 joins while n3 is down, and later
// leads. n4's address is in the log, but n3 gets that log only by replying to n4.
//
// So each batch of messages carries its sender's address. A node that has no configured Address looks itself up in
// the membership list, and sends that address in batch.Listed. The sender's list may be out of date too. So the
// receiver uses batch.Listed only if it knows no other address for the sender, or cannot connect to the one it knows.

// listedAddress returns this node's address in the membership list, for batch.Listed. It returns "" if
// the node has a configured Address, or is not listed.
func (t *Transport) listedAddress() string {
	if t.Address != "" {
		return ""
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.listed
}

// addressToRecord returns the address to record for the sender of a batch, or "" to keep the current one.
func (t *Transport) addressToRecord(in batch) string {
	isStranger := t.Peer(in.Self).Address == ""
	if in.Address == "" && isStranger {
		return in.Listed
	}
	return in.Address
}

// connect dials a peer at its recorded address. If that fails, connect tries the address that the peer gave for
// itself in batch.Listed. It returns the connection, and the last address that it dialled.
func (t *Transport) connect(id node.ID) (net.Conn, string, error) {
	var recorded, listed string
	t.withPeer(id, func(p *peer) {
		recorded = p.Address
		listed = p.listed
	})

	conn, err := t.Dial("tcp", recorded, peerTimeout)
	hasAlternative := listed != "" && listed != recorded
	if err != nil && hasAlternative {
		conn, err = t.Dial("tcp", listed, peerTimeout)
		return conn, listed, err
	}
	return conn, recorded, err
}
