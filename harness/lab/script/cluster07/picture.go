package cluster07

import (
	"slices"

	"zeyrho/harness/lab/sandbox"
	"zeyrho/harness/lab/script"
	"zeyrho/harness/lab/story/diagram"
	"zeyrho/harness/util/unexported"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/07-failover/election"
	"zeyrho/steps/07-failover/members"
)

// lanes draws a candidate's tally, and the reads that wait at a leader.
func (w *Cluster) lanes(m *script.Member) (lanes []diagram.Lane) {
	if m.Node == nil || m.Replication == nil || sandbox.Is(w.World) {
		return nil
	}
	if e := w.Nodes[m.ID].Election(); e != nil && e.CandidateTerm() != 0 {
		lanes = append(lanes, tally(m, e))
	}
	if reads := unexported.Value[[]replication.Read](m.Replication, "reads"); m.Leads && len(reads) > 0 {
		lanes = append(lanes, timeline(m, reads[0]))
	}
	return lanes
}

func tally(m *script.Member, e *election.Election) diagram.Lane {
	lane := diagram.Lane{Owner: m.ID.String(), Name: "votes"}
	if unexported.Value[bool](e, "request.PreVote") {
		lane.Name = "pre-votes"
	}
	for _, voter := range unexported.Value[[]members.Voter](e, "votes") {
		lane.Boxes = append(lane.Boxes, diagram.Box{Text: voter.ID.String()})
	}
	return lane
}

// timeline puts a read and the latest heartbeat that a quorum has answered in the order of the leader's clock.
func timeline(m *script.Member, read replication.Read) diagram.Lane {
	boxes := []diagram.Box{{Text: "heartbeat sent", Note: "and answered", Hue: 1}, {Text: "read arrives", Style: diagram.Pending}}
	if read.Arrived < m.Replication.FollowedAt() {
		slices.Reverse(boxes)
	}
	return diagram.Lane{Owner: m.ID.String(), Name: "what came first", Boxes: boxes}
}
