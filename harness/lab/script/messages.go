package script

import (
	"fmt"

	"zeyrho/steps/05-replication/guard"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
)

// Message describes in one line what one node tells another.
func Message(body any) string {
	switch m := body.(type) {
	case replication.AppendEntries:
		return entries(m)
	case replication.AppendEntriesReply:
		return answer(m)
	case interface{ Describe() string }: // a message of a later step
		return m.Describe()
	}
	return fmt.Sprint(body)
}

// WithHeader is Message for a whole message. It adds the faults that the header of a reply reports.
func WithHeader(m node.Message) string {
	text := Message(m.Body)
	reply, _ := m.Body.(replication.AppendEntriesReply)
	h, isReply := m.Header.(guard.ReplyHeader)
	switch {
	case h.Differs:
		text += ": you sent me a different record for that position"
	case isReply && !reply.Success && reply.At.Index == 0 && h.ClusterID == "":
		text += ": my log is empty"
	}
	if h.Full {
		text += ", and my disk is full"
	}
	return text
}

func entries(m replication.AppendEntries) string {
	what := "no entries"
	switch n := len(m.Entries); {
	case n == 1:
		what = fmt.Sprintf("entry %v", m.Entries[0].Position)
	case n > 1:
		what = fmt.Sprintf("entries %d to %v", m.Prev.Index+1, m.Entries[n-1].Position)
	}
	return fmt.Sprintf("append in term %v: %s after %v, committed %d", m.Term, what, m.Prev, m.LeaderCommit)
}

func answer(m replication.AppendEntriesReply) string {
	switch {
	case m.Success:
		return fmt.Sprintf("ack in term %v: I have %d", m.Term, m.At.Index)
	case m.At.Index > 0:
		return fmt.Sprintf("refused in term %v: try after %v", m.Term, m.At)
	}
	return fmt.Sprintf("refused in term %v", m.Term)
}
