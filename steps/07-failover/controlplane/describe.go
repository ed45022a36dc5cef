package controlplane

import "fmt"

// Describe returns the message as text, for the transcripts that tests and traces print.
func (m Report) Describe() string {
	what := "am in"
	switch {
	case m.Leads && m.Followed:
		what = "lead"
	case m.Leads:
		what = "am leader, without followers, in"
	case m.Over:
		what = "have stepped down in"
	}
	remark := ""
	if m.LostIn != 0 {
		remark = fmt.Sprintf(", but my log was torn in term %v", m.LostIn)
	}
	return fmt.Sprintf("I %s term %v; my log ends with %v%s", what, m.Term, m.Last, remark)
}

// Describe returns the message as text, for the transcripts that tests and traces print.
func (m Order) Describe() string {
	if m.Lead {
		return fmt.Sprintf("become leader in term %v", m.Term)
	}
	return fmt.Sprintf("enter term %v", m.Term)
}
