package replication

import (
	"slices"
	"time"

	"zeyrho/steps/05-replication/node"
)

// A leader that is restored from a backup must not simply go on. It may have written more since, or
// have been replaced. But if the whole cluster was restored, it is the right leader, and no operator
// should have to say so. So it asks every voter, and goes on if none is ahead of it.

// Inquiry asks a node how far it has got.
type Inquiry struct {
	Process uint64 // the process that asks: see fault_restart.go
}

// Progress is the answer to an Inquiry.
type Progress struct {
	Inquiry
	Term      node.Term
	ClusterID string
	Last      node.Position
}

// Survey is the part of a module that answers inquiries, and collects the answers to this node's own.
type Survey struct {
	r       *Replication
	asked   time.Duration
	answers map[node.ID]Progress
}

// NewSurvey returns a survey that has asked nobody.
func NewSurvey(r *Replication) *Survey { return &Survey{r: r, answers: map[node.ID]Progress{}} }

// Handle takes an Inquiry or its answer, and ignores any other input.
func (s *Survey) Handle(input any) {
	r := s.r
	m, _ := input.(node.Message)
	switch in := m.Body.(type) {
	case Inquiry:
		r.Send(m.From, Progress{Inquiry: in, Term: r.Term, ClusterID: r.Log.ClusterID, Last: r.Log.Last()})
	case Progress:
		if in.Process == r.process {
			s.answers[m.From] = in
		}
	}
}

// All reports whether all these nodes have given an answer that is good. It asks the rest again.
func (s *Survey) All(ids []node.ID, good func(Progress) bool) bool {
	awaited := slices.DeleteFunc(slices.Clone(ids), func(id node.ID) bool {
		answer, ok := s.answers[id]
		return ok && good(answer)
	})

	if s.r.Now >= s.asked+heartbeat {
		s.asked = s.r.Now
		for _, id := range awaited {
			s.r.Send(id, Inquiry{Process: s.r.process})
		}
	}
	return len(awaited) == 0
}

// IsForeign reports whether p comes from a disk of another cluster than r's.
func (p Progress) IsForeign(r *node.Replica) bool {
	return isForeign(p.ClusterID, r)
}

// IsAhead reports whether p knows of a term or an entry that r lacks.
func (p Progress) IsAhead(r *node.Replica) bool {
	return p.Term > r.Term || r.Log.Last().Before(p.Last)
}

// Resumption is the node.Module that lets a restored leader go on. Step 07 elects one instead.
type Resumption struct{ *Survey }

// NewResumption returns the module.
func NewResumption(r *Replication) Resumption { return Resumption{NewSurvey(r)} }

// Tick implements node.Module.
func (s Resumption) Tick() {
	r := s.r
	led := r.Term.Leader() == r.Self && r.Log.Last().Term == r.Term
	if !r.Restored() || !led {
		return
	}

	var voters []node.ID
	for _, f := range r.Followers {
		if r.Counts(f) {
			voters = append(voters, f.ID)
		}
	}
	hasNothingNew := func(p Progress) bool { return !p.IsForeign(r.Replica) && !p.IsAhead(r.Replica) }
	if s.All(voters, hasNothingNew) {
		r.BecomeLeader(r.Term, nil)
	}
}
