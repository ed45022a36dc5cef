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
	Process uint64 // the process that asks: see echo.go
}

// Progress is the answer to an Inquiry.
type Progress struct {
	Inquiry
	Epoch     node.Epoch
	ClusterID string
	Last      node.Position
}

// Resumption is the node.Module that lets a restored leader go on. Step 07 elects one instead.
type Resumption struct {
	r      *Replication
	asked  time.Duration
	agreed []node.ID // the nodes that have nothing that this one lacks
}

// NewResumption returns the module.
func NewResumption(r *Replication) *Resumption { return &Resumption{r: r} }

// Handle implements node.Module.
func (s *Resumption) Handle(input any) {
	r := s.r
	m, _ := input.(node.Message)
	switch in := m.Body.(type) {
	case Inquiry:
		r.Send(m.From, Progress{Inquiry: in, Epoch: r.Epoch, ClusterID: r.Log.ClusterID, Last: r.Log.Last()})
	case Progress:
		foreign := in.ClusterID != "" && in.ClusterID != r.Log.ClusterID
		ahead := in.Epoch > r.Epoch || r.Log.Last().Before(in.Last)
		if in.Process == r.process && !foreign && !ahead {
			s.agreed = append(s.agreed, m.From)
		}
	}
}

// Tick implements node.Module.
func (s *Resumption) Tick() {
	r := s.r
	led := r.Epoch.Leader() == r.Self && r.Log.Last().Epoch == r.Epoch
	if !r.Restored() || !led {
		return
	}

	awaited := s.awaited()
	switch {
	case len(awaited) == 0:
		r.BecomeLeader(r.Epoch, nil)
	case r.Now >= s.asked+heartbeat:
		s.asked = r.Now
		for _, id := range awaited {
			r.Send(id, Inquiry{Process: r.process})
		}
	}
}

// awaited returns the voters that have not agreed.
func (s *Resumption) awaited() []node.ID {
	var ids []node.ID
	for _, f := range s.r.Followers {
		if s.r.Counts(f) && !slices.Contains(s.agreed, f.ID) {
			ids = append(ids, f.ID)
		}
	}
	return ids
}
