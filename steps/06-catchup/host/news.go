package host

import (
	"cmp"
	"slices"

	host05 "zeyrho/steps/05-replication/host"
	"zeyrho/steps/06-catchup/catchup"
	"zeyrho/steps/06-catchup/snapshot"
)

// SnapshotChanges reports each snapshot that the node has made, has fetched, or has failed to make.
func SnapshotChanges(c *catchup.Catchup) host05.ChangeReporter {
	var told catchup.Status
	return func() string {
		made, fetched, failed := c.DescribeSnapshots(told)
		told = c.Status
		return cmp.Or(fetched, made, failed)
	}
}

// MemberChanges returns a reporter of changes in the membership list. The reporter calls the given function to get
// the current list.
func MemberChanges(members func() []snapshot.Member) host05.ChangeReporter {
	var told []snapshot.Member
	return func() string {
		now := members()
		if slices.Equal(now, told) {
			return ""
		}
		told = slices.Clone(now)
		return catchup.DescribeMembers(now)
	}
}
