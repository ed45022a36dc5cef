package cluster07

import (
	"slices"

	"zeyrho/harness/lab/sandbox"
	"zeyrho/harness/lab/script"
	"zeyrho/harness/lab/story/diagram"
	"zeyrho/harness/util/unexported"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/07-failover/election"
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
	votes := unexported.Pointer[map[node.ID]bool](e, "raft.votes")
	if unexported.Value[bool](e, "candidacy.request.PreVote") {
		lane.Name, votes = "pre-votes", unexported.Pointer[map[node.ID]bool](e, "candidacy.preVotes")
	}

	lane.Boxes = []diagram.Box{{Text: m.ID.String()}} // its own comes first
	for _, voter := range e.Members.Voters() {
		if (*votes)[voter.ID] && voter.ID != m.ID {
			lane.Boxes = append(lane.Boxes, diagram.Box{Text: voter.ID.String()})
		}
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
