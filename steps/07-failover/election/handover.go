package election

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/07-failover/members"
)

// transfer is the state of an orderly handover. The leader stops accepting writes, waits until its
// heir has the whole log, steps down and tells the heir to stand. Clients that are refused in the
// meantime retry. Nothing is lost, and no client is left in doubt.
//
// The order matters: the leader steps down before it tells the heir. From then on it answers no
// reads under its lease, so the heir need not wait for the lease to run out.
type transfer struct {
	heir  node.ID // the next leader; 0 if no transfer is under way
	until time.Duration
	done  []func()
}

// Transfer hands over to the follower that has the most of the log. If to names any nodes, it
// chooses among those. It must be called in a turn and does not wait for the outcome.
func (e *Election) Transfer(to ...node.ID) error {
	switch {
	case !e.Leads:
		return replication.NotLeader(e.Leader())
	case e.transfer.heir != 0:
		return fmt.Errorf("%w: %v is about to lead", members.ErrTooEarly, e.transfer.heir)
	}
	var best *replication.Follower
	for _, f := range e.Followers {
		if e.able(f) && (len(to) == 0 || slices.Contains(to, f.ID)) && (best == nil || f.Match > best.Match) {
			best = f
		}
	}
	if best == nil {
		return errors.New("no other node could take over")
	}
	e.transfer.heir, e.transfer.until = best.ID, e.Now+e.timeout
	e.Refuse = replication.NotLeader(0)
	return nil
}

// able reports whether f could do a leader's job.
func (e *Election) able(f *replication.Follower) bool {
	return e.Counts(f.ID, f.Disk) && !f.Full && e.Now-f.Contact() < e.timeout
}

// Retire prepares this node to be stopped. If it leads, it hands over, and it will not stand for
// election again. Once another node leads, or the handover has failed, done is called in a turn.
// Retire itself must be called in a turn.
func (e *Election) Retire(done func()) {
	e.retired = true
	e.transfer.done = append(e.transfer.done, done)
	e.Transfer() // if this fails, there is nothing to wait for
}

// handOver takes the next step of a transfer.
func (e *Election) handOver() {
	t := &e.transfer
	i := slices.IndexFunc(e.Followers, func(f *replication.Follower) bool { return f.ID == t.heir })
	last, epoch := e.Log.Last().Index, e.Epoch
	if e.Leads && i >= 0 && e.Followers[i].Match == last && e.Applied == last {
		e.StepDown()
		e.wait()
		e.Send(t.heir, TimeoutNow{epoch})
		t.until = e.Now + e.timeout
		return
	}
	if t.heir != 0 && e.Now < t.until && (e.Leads || e.Leader() == 0) {
		return // it is still under way
	}
	if t.heir != 0 {
		t.heir, e.Refuse = 0, nil
	}
	for _, done := range t.done {
		done()
	}
	t.done = nil
}
