package replication

import "fmt"

// Alarm returns a warning for the operator, or "" if all is well.
func (r *Replication) Alarm() string {
	const mixed = "one of the two is not of this cluster"
	for _, f := range r.Followers {
		if f.Foreign && r.Leads {
			return fmt.Sprintf("another history is on the disk of %v: %s", f.ID, mixed)
		}
	}

	switch {
	case r.foreign != 0:
		return fmt.Sprintf("%v leads another history than the one on this disk: %s", r.foreign, mixed)
	case r.lost != "":
		return r.lost
	case r.Torn && r.Leader() == 0:
		return "its log has lost its end. That may have been acknowledged: then other nodes have it, and one of them should lead"
	case r.full:
		return "there is hardly any space left on this disk, so this node writes nothing new: free some, and it goes on"
	}
	return ""
}
