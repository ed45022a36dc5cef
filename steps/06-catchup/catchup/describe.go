package catchup

import (
	"fmt"
	"slices"
	"strings"

	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/06-catchup/snapshot"
)

// The transcripts in testdata contain the strings of this file, so the strings must not change.

// Describe returns the message as text, for the transcripts that tests and traces print.
func (m SnapshotOffer) Describe() string {
	return fmt.Sprintf("in term %v: I have a snapshot up to %v (%d bytes)", m.Term, m.At, m.Size)
}

// Describe returns the message as text, for the transcripts that tests and traces print.
func (m ChunkRequest) Describe() string {
	return fmt.Sprintf("in term %v: send the snapshot up to %v, from offset %d", m.Term, m.At, m.Offset)
}

// Describe returns the message as text, for the transcripts that tests and traces print.
func (m Chunk) Describe() string {
	return fmt.Sprintf("in term %v: %d bytes of the snapshot up to %v, at offset %d", m.Term, len(m.Data), m.At, m.Offset)
}

// DescribeSnapshots describes what has happened to snapshots since the given earlier Status. It returns one message
// for each kind of event: a snapshot was made, a snapshot was fetched, or a snapshot failed. A message is "" if
// there was no such event.
func (c *Catchup) DescribeSnapshots(before Status) (made, fetched, failed string) {
	at, size := c.Saved()
	if c.Status.Written != before.Written {
		made = fmt.Sprintf("took a snapshot up to %v (%d bytes)", at, size)
	}
	if c.Status.Fetched != before.Fetched {
		fetched = fmt.Sprintf("installed the snapshot up to %v", at)
	}
	if c.Status.Failed != nil && c.Status.Failed.Error() != fmt.Sprint(before.Failed) {
		failed = fmt.Sprintf("snapshot failed: %v", c.Status.Failed)
	}
	return made, fetched, failed
}

// SilentFollowers returns the followers that once replied to this leader, but have not replied recently. Log
// compaction does not keep entries for these followers to catch up from.
func (c *Catchup) SilentFollowers() (silent []node.ID) {
	for _, f := range c.Replication.Followers {
		if c.Replica.Leads && f.Contact() > 0 && !c.alive(f) {
			silent = append(silent, f.ID)
		}
	}
	return silent
}

// DescribeMembers returns a text such as "voters n1, n2, n3; n4 is a learner".
func DescribeMembers(members []snapshot.Member) string {
	if len(members) == 0 {
		return "its log lists no members"
	}

	var voters, parts []string
	for _, m := range members {
		switch {
		case m.Disk != 0:
			voters = append(voters, m.ID.String())
		case m.Voter:
			parts = append(parts, m.ID.String()+" is catching up to become a voter")
		default:
			parts = append(parts, m.ID.String()+" is a learner")
		}
	}
	if len(voters) > 0 {
		parts = slices.Insert(parts, 0, "voters "+strings.Join(voters, ", "))
	}
	return strings.Join(parts, "; ")
}
