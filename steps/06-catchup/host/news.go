package host

import (
	"fmt"
	"slices"
	"strings"

	host05 "zeyrho/steps/05-replication/host"
	"zeyrho/steps/06-catchup/catchup"
	"zeyrho/steps/06-catchup/snapshot"
)

// SnapshotNews reports each snapshot that the node has made, has fetched, or has failed to make.
func SnapshotNews(c *catchup.Catchup) host05.News {
	var told catchup.Status
	return func() string {
		had := told
		told = c.Status
		at, size := c.Saved()

		switch {
		case told.Fetched != had.Fetched:
			return fmt.Sprintf("goes on from the snapshot of %v", at)
		case told.Written != had.Written:
			return fmt.Sprintf("has made a snapshot of %v, %d bytes", at, size)
		case told.Failed != nil && told.Failed.Error() != fmt.Sprint(had.Failed):
			return fmt.Sprintf("no snapshot: %v", told.Failed)
		}
		return ""
	}
}

// MemberNews reports each change in the list that members returns.
func MemberNews(members func() []snapshot.Member) host05.News {
	var told []snapshot.Member
	return func() string {
		now := members()
		if slices.Equal(now, told) {
			return ""
		}
		told = slices.Clone(now)
		return membersInWords(now)
	}
}

// membersInWords returns a text such as "voters n1, n2, n3; n4 is a learner".
func membersInWords(members []snapshot.Member) string {
	if len(members) == 0 {
		return "its log names no members"
	}

	var voters, parts []string
	for _, m := range members {
		switch {
		case m.Disk != 0:
			voters = append(voters, m.ID.String())
		case m.Voter:
			parts = append(parts, m.ID.String()+" will be one")
		default:
			parts = append(parts, m.ID.String()+" is a learner")
		}
	}
	if len(voters) > 0 {
		parts = slices.Insert(parts, 0, "voters "+strings.Join(voters, ", "))
	}
	return strings.Join(parts, "; ")
}
