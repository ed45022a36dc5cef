package reads

import "fmt"

// Describe returns the message in words, for a conversation.
func (ReadIndex) Describe() string {
	return "how far are you?"
}

// Describe returns the message in words, for a conversation.
func (m ReadIndexReply) Describe() string {
	return fmt.Sprintf("I lead, and am at %v", m.At)
}
