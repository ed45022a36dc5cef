package script

import (
	"fmt"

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

func entries(m replication.AppendEntries) string {
	what := "nothing new"
	switch n := len(m.Entries); {
	case n == 1:
		what = fmt.Sprintf("entry %v", m.Entries[0].Position)
	case n > 1:
		what = fmt.Sprintf("entries %d to %v", m.Prev.Index+1, m.Entries[n-1].Position)
	}
	return fmt.Sprintf("append in term %v: %s after %v, committed %d", m.Term, what, m.Prev, m.CommitIndex)
}

func answer(m replication.AppendEntriesReply) string {
	text := fmt.Sprintf("refused in term %v", m.Term)
	switch {
	case m.Success:
		text = fmt.Sprintf("ack in term %v: I have %d", m.Term, m.At.Index)
	case m.Differs:
		text += ": you sent me another record for that position"
	case m.At.Index > 0:
		text += fmt.Sprintf(": I have nothing of yours after %v", m.At)
	case m.ClusterID == "":
		text += ": I have nothing"
	}
	if m.Full {
		text += ", and no room for more"
	}
	return text
}
