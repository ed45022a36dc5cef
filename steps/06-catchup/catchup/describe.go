package catchup

import "fmt"

// Describe returns the message in words, for a conversation.
func (m Offer) Describe() string {
	return fmt.Sprintf("in term %v: there is a snapshot of %v, of %d bytes", m.Epoch, m.At, m.Size)
}

// Describe returns the message in words, for a conversation.
func (m Want) Describe() string {
	return fmt.Sprintf("in term %v: I want the snapshot of %v from byte %d on", m.Epoch, m.At, m.Offset)
}

// Describe returns the message in words, for a conversation.
func (m Piece) Describe() string {
	return fmt.Sprintf("in term %v: %d bytes of the snapshot of %v, from %d on", m.Epoch, len(m.Data), m.At, m.Offset)
}
