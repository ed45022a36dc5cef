package controlplane

import (
	"errors"
	"time"

	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/07-failover/members"
)

// Agent is the module that reports a server's state to the plane and carries out the plane's
// orders.
type Agent struct {
	*members.Members
	config Config

	lastReport Report
	reportedAt time.Duration // when lastReport was sent
	planeClock time.Duration // the plane's clock, as of the last Order

	leadsSince time.Duration // when this server began to lead
	spentTerm  node.Term     // the term found at start-up or last led; only a later term may be begun
	boundUntil time.Duration // when any lease that it granted to an elected leader has run out

	handoverDeadline time.Duration // 0 if no handover is under way
	whenDone         []func()      // the callbacks of Retire
}

// NewAgent makes the module.
func NewAgent(m *members.Members, c Config) *Agent {
	a := &Agent{Members: m, config: c.withDefaults(), spentTerm: m.Term, boundUntil: m.Now + m.LeaseBound}

	if a.config.Mode == Confirmed { // otherwise a leader believes forever that it leads, as in step 05
		m.Lease = 0
	}
	return a
}

// Tick implements node.Module. It reports to the plane at once if there is news, and otherwise at
// regular intervals.
func (a *Agent) Tick() {
	a.advanceHandover()

	a.Refuse = nil
	if a.handingOver() || a.mayBeReplaced() {
		a.Refuse = replication.NotLeader(0) // clients had better ask the others
	}

	a.report()
}

// mayBeReplaced reports whether this server has gone a whole timeout without a quorum following it.
// Only in mode Confirmed does it care.
func (a *Agent) mayBeReplaced() bool {
	if a.config.Mode != Confirmed || a.Alone() {
		return false
	}
	followed := max(a.FollowedAt(), a.leadsSince) // nobody has followed a new leader yet
	return a.Now-followed > a.config.Timeout
}

// hasQuorum reports whether a quorum has followed this leader lately.
func (a *Agent) hasQuorum() bool { return a.Now-a.FollowedAt() < a.config.Timeout }

// report sends a report to the plane, if one is due.
func (a *Agent) report() {
	ownTerm := a.Term.Leader() == a.Self
	r := Report{
		Term:     a.Term,
		Leads:    a.Leads,
		Followed: a.Leads && a.hasQuorum(),
		Over:     ownTerm && !a.Leads && a.Term <= a.spentTerm,
	}

	news := r.differsInRole(a.lastReport)
	due := a.Now >= a.reportedAt+a.config.Timeout/10
	if !news && !due {
		return
	}

	r.Last = a.Log.Last()
	r.LostIn = a.LostIn()
	r.Torn = r.LostIn != 0
	r.Disk = a.Disk
	r.ClusterID = a.Log.ClusterID
	r.Voters = a.CommitVoters()
	r.Heard = a.planeClock

	a.lastReport = r
	a.reportedAt = a.Now
	a.Send(a.config.ID, r)
}

// Handle implements node.Module.
func (a *Agent) Handle(input any) {
	m, _ := input.(node.Message)
	order, ok := m.Body.(Order)
	if !ok || order.Disk != a.Disk || a.Now < a.boundUntil {
		return
	}

	a.planeClock = order.Now
	a.ObserveTerm(order.Term)

	toldToLead := order.Lead && order.Term == a.Term
	freshTerm := a.Term > a.spentTerm
	if toldToLead && freshTerm && !a.Leads {
		a.spentTerm = a.Term
		a.leadsSince = a.Now
		a.BecomeLeader(a.Term, nil)
	}
}

// Promote always fails: here the plane chooses the leader, not the nodes.
func (a *Agent) Promote() error { return errors.New("the control plane decides who leads") }

// Transfer hands over to another node, which the plane chooses. The leader accepts no more writes
// and steps down once it has answered those it accepted. Transfer must be called in a turn. It does
// not wait for the outcome.
func (a *Agent) Transfer(to ...node.ID) error {
	switch {
	case !a.Leads:
		return replication.NotLeader(a.Leader())
	case len(to) > 0:
		return a.Promote()
	case a.Alone() || !a.hasQuorum():
		return errors.New("no other node could take over")
	}

	a.handoverDeadline = a.Now + 2*a.config.Timeout
	return nil
}

// Retire prepares this node to be stopped: if it leads, it hands over. Once another node leads, or
// the handover has failed, done is called in a turn. Retire itself must be called in a turn.
func (a *Agent) Retire(done func()) {
	a.whenDone = append(a.whenDone, done)
	a.Transfer() // if this fails, there is nothing to wait for
}

func (a *Agent) handingOver() bool { return a.handoverDeadline > 0 }

// advanceHandover takes the next step of a handover.
func (a *Agent) advanceHandover() {
	if a.handingOver() {
		allAnswered := a.LastApplied == a.Log.Last().Index
		if a.Leads && allAnswered {
			a.StepDown()
		}

		anotherLeads := !a.Leads && a.Leader() != 0
		if !anotherLeads && a.Now < a.handoverDeadline {
			return // it is still under way
		}
	}
	a.handoverDeadline = 0

	for _, done := range a.whenDone {
		done()
	}
	a.whenDone = nil
}
