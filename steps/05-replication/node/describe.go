package node

import "fmt"

// DescribeRole says how r has changed from the given term, and from whether it led. It returns "" if neither
// has changed. Recorded conversations have these words, so they must stay.
func (r *Replica) DescribeRole(term Term, led bool) string {
	switch {
	case r.Term == term && r.Leads == led:
		return ""
	case r.Leads:
		return fmt.Sprintf("leads in term %v", r.Term)
	case r.Term == term:
		return "leads no longer"
	}
	return fmt.Sprintf("follows in term %v", r.Term)
}
