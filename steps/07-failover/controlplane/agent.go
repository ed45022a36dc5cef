package controlplane

import (
	"errors"
	"reflect"
	"time"

	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/07-failover/members"
)

// Report tells the plane the state of a server. By reporting an epoch, the server promises to
// accept nothing from earlier ones. Last is where its log ended when it made that promise, or
// later.
type Report struct {
	Epoch     node.Epoch // the latest epoch promised by the server
	Leads     bool       // whether the server leads Epoch
	Followed  bool       // whether it leads and a majority has answered it lately
	Over      bool       // Epoch is the server's own, but it may no longer lead it
	Last      node.Position
	Disk      uint64
	ClusterID string
	Voters    []members.Voter // the disks that count, according to its log
	Heard     time.Duration   // the plane's clock, as of the last Order
}

// Order tells a server to promise an epoch, or to lead an epoch it has already promised. An order
// is addressed to one disk: a server with a new disk is a different server.
type Order struct {
	Disk  uint64
	Epoch node.Epoch
	Lead  bool
	Now   time.Duration // the plane's clock
}

// Kinds lists the types of these messages.
var Kinds = []reflect.Type{reflect.TypeFor[Report](), reflect.TypeFor[Order]()}

// Agent is the module that reports a server's state to the plane and carries out the plane's
// orders.
type Agent struct {
	*members.Members
	config Config

	told    Report // the last report sent to the plane
	sent    time.Duration
	heard   time.Duration // the plane's clock, as of the last Order
	led     time.Duration // when this server began to lead
	past    node.Epoch    // the epoch found at start-up or last led; only a later epoch may be begun
	leaving time.Duration // the deadline of a handover, during which writes are refused; 0 if none
	done    []func()
	whole   time.Duration // a server with a torn log keeps silent until this time: see NewAgent
}

// NewAgent makes the module. If the end of the log was torn, the server may lack entries it had
// acknowledged: a frame that has rotted looks exactly like a frame that was never finished. So such
// a server keeps silent for a while. The plane first hears from the servers whose logs are whole,
// and chooses among them if there are enough.
func NewAgent(m *members.Members, c Config) *Agent {
	a := &Agent{Members: m, config: c.WithDefaults(), past: m.Epoch}
	a.whole = m.Now + 8*a.config.Timeout
	if a.config.Stage == Leases { // otherwise a leader believes for ever that it leads, as in step 05
		m.Lease = 0
	}
	return a
}

// Tick implements node.Module. It reports to the plane at once if there is news, and otherwise at
// regular intervals.
func (a *Agent) Tick() {
	a.leave()
	a.Refuse = nil
	if a.leaving > 0 || a.config.Stage == Leases && !a.Alone() && a.Now-max(a.FollowedAt(), a.led) > a.config.Timeout {
		a.Refuse = replication.NotLeader(0) // it may have been replaced: clients had better ask the others
	}
	r := Report{
		Epoch: a.Epoch, Leads: a.Leads, Followed: a.Leads && a.hasMajority(),
		Over: !a.Leads && a.Epoch <= a.past && a.Epoch.Leader() == a.Self,
	}
	if a.Torn && a.Now < a.whole && !a.Alone() {
		return
	}
	if t := a.told; t.Epoch == r.Epoch && t.Leads == r.Leads && t.Followed == r.Followed && t.Over == r.Over && a.Now < a.sent+a.config.Timeout/10 {
		return
	}
	r.Last, r.Disk, r.ClusterID, r.Voters, r.Heard = a.Log.Last(), a.Disk, a.Log.ClusterID, a.Enough(), a.heard
	a.told, a.sent = r, a.Now
	a.Send(a.config.ID, r)
}

func (a *Agent) hasMajority() bool { return a.Now-a.FollowedAt() < a.config.Timeout }

// Handle implements node.Module.
func (a *Agent) Handle(input any) {
	m, _ := input.(node.Message)
	if o, ok := m.Body.(Order); ok && o.Disk == a.Disk {
		a.heard = o.Now
		a.ObserveEpoch(o.Epoch)
		if o.Lead && o.Epoch == a.Epoch && !a.Leads && a.Epoch > a.past {
			a.past, a.led = a.Epoch, a.Now
			a.BecomeLeader(a.Epoch, nil)
		}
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
	case a.Alone() || !a.hasMajority():
		return errors.New("no other node could take over")
	}
	a.leaving = a.Now + 2*a.config.Timeout
	return nil
}

// Retire prepares this node to be stopped: if it leads, it hands over. Once another node leads, or
// the handover has failed, done is called in a turn. Retire itself must be called in a turn.
func (a *Agent) Retire(done func()) {
	a.done = append(a.done, done)
	a.Transfer() // if this fails, there is nothing to wait for
}

// leave takes the next step of a handover.
func (a *Agent) leave() {
	if a.leaving > 0 && a.Leads && a.Applied == a.Log.Last().Index {
		a.StepDown()
	}
	if a.leaving > 0 && a.Now < a.leaving && (a.Leads || a.Leader() == 0) {
		return
	}
	a.leaving = 0
	for _, done := range a.done {
		done()
	}
	a.done = nil
}
