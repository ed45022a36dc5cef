package node

import "fmt"

// DescribeRole says how r has changed since it was in epoch and led, or did not. It returns "" if neither has changed.
// Recorded conversations have these words, so they must stay.
func (r *Replica) DescribeRole(epoch Epoch, led bool) string {
	switch {
	case r.Epoch == epoch && r.Leads == led:
		return ""
	case r.Leads:
		return fmt.Sprintf("leads in term %v", r.Epoch)
	case r.Epoch == epoch:
		return "leads no longer"
	}
	return fmt.Sprintf("follows in term %v", r.Epoch)
}
