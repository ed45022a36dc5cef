package script

import "cmp"

// renamedMessages maps the names under which saved stories and plans wait for a message to its type.
var renamedMessages = map[string]string{
	"Append":      "AppendEntries",
	"Ack":         "AppendEntriesReply",
	"Offer":       "SnapshotOffer",
	"Want":        "ChunkRequest",
	"Piece":       "Chunk",
	"At":          "ReadIndexReply",
	"VoteRequest": "RequestVote",
	"Vote":        "RequestVoteReply",
	"Wish":        "TransferRequest",
}

// MessageType returns the name of the type that a story or a plan means by this word.
func MessageType(word string) string { return cmp.Or(renamedMessages[word], word) }
