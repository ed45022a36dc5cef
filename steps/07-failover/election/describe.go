package election

import "fmt"

// Describe returns the message in words, for a conversation.
func (m VoteRequest) Describe() string {
	switch {
	case m.PreVote:
		return fmt.Sprintf("would you vote for me in term %v? My log ends with %v", m.Term, m.Last)
	case m.Transfer != 0:
		return fmt.Sprintf("vote for me in term %v, as %v wants it; my log ends with %v", m.Term, m.Transfer.Leader(), m.Last)
	}
	return fmt.Sprintf("vote for me in term %v; my log ends with %v", m.Term, m.Last)
}

// Describe returns the message in words, for a conversation.
func (m Vote) Describe() string {
	remark := ""
	if m.Torn {
		remark = fmt.Sprintf(", but my log was torn in term %v", m.LostIn)
	}
	switch {
	case m.PreVote && m.Yes:
		return fmt.Sprintf("I would vote for you in term %v%s", m.Term, remark)
	case m.Yes:
		return fmt.Sprintf("you have my vote in term %v%s", m.Term, remark)
	}
	return fmt.Sprintf("no vote in term %v; I know of %v", m.Term, m.Known)
}

// Describe returns the message in words, for a conversation.
func (m TransferRequest) Describe() string {
	return fmt.Sprintf("let me lead after you, who lead term %v", m.Term)
}

// Describe returns the message in words, for a conversation.
func (m TimeoutNow) Describe() string {
	return fmt.Sprintf("become a candidate at once; I lead term %v no longer", m.Term)
}
