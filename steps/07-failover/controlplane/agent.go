package controlplane

import (
	"errors"
	"reflect"
	"time"

	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/07-failover/members"
)

// Report says what a server has. That it knows an epoch is its promise to take nothing from
// earlier ones, and Last is what it had when it said so, or more.
type Report struct {
	Epoch     node.Epoch // the latest that the server has promised
	Leads     bool       // and whether it leads it
	Followed  bool       // by a majority, which has answered it lately
	Over      bool       // it was to lead that epoch, and never will again
	Last      node.Position
	Disk      uint64
	ClusterID string
	Voters    []members.Voter // those that count, by its log
	Heard     time.Duration   // what the plane's clock said in its last answer
}

// Order says what a server is to do: to promise an epoch, or to lead the one that it has
// promised. It is for one disk: with another one, the server is another.
type Order struct {
	Disk  uint64
	Epoch node.Epoch
	Lead  bool
	Now   time.Duration // by the plane's clock
}

// Kinds has the types of these messages.
var Kinds = []reflect.Type{reflect.TypeFor[Report](), reflect.TypeFor[Order]()}

// Agent is the module of a server that tells the plane of it, and does what the plane says.
type Agent struct {
	*members.Members
	config Config

	told    Report // the last that the plane was told
	sent    time.Duration
	heard   time.Duration // what the plane's clock said in its last answer
	led     time.Duration // when it began to lead
	past    node.Epoch    // that was there when the process began, or that it has led: it leads none up to there any more
	leaving time.Duration // until then, it takes no writes, because another node is to lead; 0: it does
	done    []func()
	whole   time.Duration // until then, the plane hears only of logs that are whole: see NewAgent
}

// NewAgent makes the module. If the end of the log was torn, the server may lack what it had
// acknowledged: a frame that has rotted looks just like one that was never completed. So the plane
// first hears only of servers whose logs are whole, and chooses among them if they are enough.
func NewAgent(m *members.Members, c Config) *Agent {
	a := &Agent{Members: m, config: c.WithDefaults(), past: m.Epoch}
	a.whole = m.Now + 8*a.config.Timeout
	if a.config.Stage == Leases { // else a leader believes for ever that it leads, as in step 05
		m.Lease = 0
	}
	return a
}

// Tick implements node.Module: the plane is told when there is news, and if not, from time to
// time.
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

// Promote is for nodes that decide themselves which one leads.
func (a *Agent) Promote() error { return errors.New("it is the control plane that says who leads") }

// Transfer lets another node lead instead of this one; the plane says which. The leader takes no
// more writes, and steps down when all that it took are answered. It must be called in a turn, and
// does not wait for what comes of it.
func (a *Agent) Transfer(to ...node.ID) error {
	switch {
	case !a.Leads:
		return replication.NotLeader(a.Leader())
	case len(to) > 0:
		return a.Promote()
	case a.Alone() || !a.hasMajority():
		return errors.New("there is no node that could lead instead")
	}
	a.leaving = a.Now + 2*a.config.Timeout
	return nil
}

// Retire is for a node that is to be stopped: if it leads, it hands over. It must be called in a
// turn. When another node leads, or there is none that could, done is called, in a turn.
func (a *Agent) Retire(done func()) {
	a.done = append(a.done, done)
	a.Transfer() // if that cannot be, there is nothing to wait for
}

// leave does what is next when another node is to lead.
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
