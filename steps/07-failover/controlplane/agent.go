package controlplane

import (
	"errors"
	"time"

	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/07-failover/members"
)

// Agent is the module that reports a server's state to the control plane and carries out the plane's
// orders.
type Agent struct {
	Replica     *node.Replica            // this node's term and log
	Replication *replication.Replication // step 05's protocol
	Members     *members.Members         // the voters

	config Config

	lastReport Report
	reportedAt time.Duration // when lastReport was sent
	planeClock time.Duration // the control plane's timestamp in the last Order received

	leadsSince time.Duration // when this server began to lead
	// spentTerm is the last term in which this server led. Until the server has led, it is the term that the
	// server had at start-up. The server obeys an order to lead only if the order is for a later term.
	spentTerm node.Term
	notBefore time.Duration // orders are ignored before this time, because an earlier leader may hold a read lease: see package lease

	handoverDeadline time.Duration // when the current handover of leadership times out; 0 if none is in progress
	whenDone         []func()      // the callbacks passed to Retire; called when the handover ends
	refusal          error         // the error with which to refuse clients' writes for now, or nil
}

// NewAgent returns an Agent that ignores the control plane's orders until the time notBefore.
func NewAgent(m *members.Members, c Config, notBefore time.Duration) *Agent {
	a := &Agent{
		Replica:     m.Replica,
		Replication: m.Replication,
		Members:     m,
		config:      c.withDefaults(),
		spentTerm:   m.Replica.Term,
		notBefore:   notBefore,
	}

	if a.config.Mode == Confirmed { // in the other modes, a leader answers reads without checking that it still leads, as in step 05
		m.Replication.ConfirmReads = true
	}
	return a
}

// Tick implements node.Module. It reports to the plane at once if the server's term or role has
// changed, and otherwise at regular intervals.
func (a *Agent) Tick() {
	a.advanceHandover()

	a.refusal = nil
	if a.handingOver() || a.mayBeReplaced() {
		a.refusal = replication.NotLeader(0) // names no leader, so that clients try the other nodes
	}

	a.report()
}

// Refusal returns the error with which this server must refuse clients' writes, or nil if it can accept them.
// A leader refuses writes while it is handing over, and when it suspects that it has been replaced.
func (a *Agent) Refusal() error { return a.refusal }

// mayBeReplaced reports whether this leader may have been replaced, because a whole timeout has passed without
// replies from a quorum. It is always false in the modes Any and Longest, and if there is only one voter.
func (a *Agent) mayBeReplaced() bool {
	if a.config.Mode != Confirmed || a.Members.Alone() {
		return false
	}
	followed := max(a.Replication.FollowedAt(), a.leadsSince) // a new leader has had no replies yet, so count from when it began to lead
	return a.Replica.Now-followed > a.config.Timeout
}

// hasQuorum reports whether a quorum has accepted this server as leader within the last timeout.
func (a *Agent) hasQuorum() bool { return a.Replica.Now-a.Replication.FollowedAt() < a.config.Timeout }

// report sends the control plane a Report, if one is due. A Report is due when this server's term or role has
// changed, or when a tenth of Config.Timeout has passed since the last Report.
func (a *Agent) report() {
	ownTerm := a.Replica.Term.Leader() == a.Replica.Self
	r := Report{
		Term:     a.Replica.Term,
		Leads:    a.Replica.Leads,
		Followed: a.Replica.Leads && a.hasQuorum(),
		Over:     ownTerm && !a.Replica.Leads && a.Replica.Term <= a.spentTerm,
	}

	changed := r.differsInRole(a.lastReport)
	due := a.Replica.Now >= a.reportedAt+a.config.Timeout/10
	if !changed && !due {
		return
	}

	r.Last = a.Replica.Log.Last()
	r.LostIn = a.Replica.LostIn()
	r.Disk = a.Replica.Disk
	r.ClusterID = a.Replica.Log.ClusterID
	r.Voters = a.Members.CommitVoters()
	r.Heard = a.planeClock

	a.lastReport = r
	a.reportedAt = a.Replica.Now
	a.Replication.Send(a.config.ID, r)
}

// Handle implements node.Module.
func (a *Agent) Handle(input any) {
	m, _ := input.(node.Message)
	order, ok := m.Body.(Order)
	if !ok || order.Disk != a.Replica.Disk || a.Replica.Now < a.notBefore {
		return
	}

	a.planeClock = order.Now
	a.Replication.ObserveTerm(order.Term)

	toldToLead := order.Lead && order.Term == a.Replica.Term
	freshTerm := a.Replica.Term > a.spentTerm
	if toldToLead && freshTerm && !a.Replica.Leads {
		a.spentTerm = a.Replica.Term
		a.leadsSince = a.Replica.Now
		a.Replication.BecomeLeader(a.Replica.Term, nil)
	}
}

// Promote always fails: here the plane chooses the leader, not the nodes.
func (a *Agent) Promote() error { return errors.New("the control plane chooses the leader") }

// Transfer hands the leadership over to a node that the control plane chooses. The leader accepts no more
// writes, and steps down once it has answered those it accepted. Transfer must be called on the node's event
// loop. It does not wait for the outcome.
func (a *Agent) Transfer(to ...node.ID) error {
	switch {
	case !a.Replica.Leads:
		return replication.NotLeader(a.Replication.Leader())
	case len(to) > 0:
		return a.Promote()
	case a.Members.Alone() || !a.hasQuorum():
		return errors.New("no other node could take over")
	}

	a.handoverDeadline = a.Replica.Now + 2*a.config.Timeout
	return nil
}

// Retire prepares this node to be stopped: if it leads, it hands over. Once another node leads, or the
// handover has failed, the callback done runs on the node's event loop. Retire must be called on that loop too.
func (a *Agent) Retire(done func()) {
	a.whenDone = append(a.whenDone, done)
	a.Transfer() // the error can be ignored: if no handover starts, the next Tick runs the callback
}

func (a *Agent) handingOver() bool { return a.handoverDeadline > 0 }

// advanceHandover drives a handover of leadership. The leader steps down once it has answered all the writes
// that it accepted. The handover ends when another node leads or the deadline passes. advanceHandover then
// runs the callbacks that were passed to Retire.
func (a *Agent) advanceHandover() {
	if a.handingOver() {
		allAnswered := a.Replica.LastApplied == a.Replica.Log.Last().Index
		if a.Replica.Leads && allAnswered {
			a.Replication.StepDown()
		}

		anotherLeads := !a.Replica.Leads && a.Replication.Leader() != 0
		if !anotherLeads && a.Replica.Now < a.handoverDeadline {
			return // the handover is still in progress
		}
	}
	a.handoverDeadline = 0

	for _, done := range a.whenDone {
		done()
	}
	a.whenDone = nil
}
