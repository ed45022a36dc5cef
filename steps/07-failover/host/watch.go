package host

import (
	"cmp"
	"fmt"
	"log/slog"
	"reflect"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/07-failover/store"
)

// longSilence is how long a leader may be silent before clients are no longer sent to it. A healthy
// leader speaks forty times in that time.
const longSilence = 2 * time.Second

// watch is a module that decides nothing. It tells the operator
// when a node is in trouble, and what to do about it.
type watch struct {
	node *store.Node
	log  *slog.Logger

	silent    atomic.Bool // whether the node has had no leader for longSilence; read outside turns
	startedAt time.Duration
	ledAt     time.Duration // when it last had a leader, or was started
	checkedAt time.Duration
	seen      string // the warning at the last check
	logged    string // the warning that was logged last

	stranger   node.ID // the leader of another cluster that has spoken to this node
	strangerAt time.Duration
}

// whoLeads is sent by a node that has long had no leader. Only the leader of a different cluster
// answers, with a heartbeat. So a member that was left behind by -force-new-cluster finds out.
type whoLeads struct{ ClusterID string }

var watchKinds = []reflect.Type{reflect.TypeFor[whoLeads]()}

// Handle implements node.Module.
func (w *watch) Handle(input any) {
	r := w.node.Catchup.Replication
	m, _ := input.(node.Message)
	switch in := m.Body.(type) {
	case whoLeads:
		if r.Leads && in.ClusterID != r.Log.ClusterID {
			r.Send(m.From, replication.Append{Epoch: r.Epoch, ClusterID: r.Log.ClusterID})
		}
	case replication.Append:
		if r.Log.ClusterID != "" && in.ClusterID != r.Log.ClusterID {
			w.stranger, w.strangerAt = m.From, r.Now
		}
	}
}

// Tick implements node.Module.
func (w *watch) Tick() {
	r := w.node.Catchup.Replication
	w.ledAt = max(w.ledAt, r.Heard())
	if r.Leads || w.ledAt == 0 {
		w.ledAt = r.Now
	}
	w.silent.Store(r.Now-w.ledAt > longSilence)

	if r.Now-w.checkedAt < longSilence/4 {
		return
	}
	w.checkedAt = r.Now
	w.logWarning()

	if w.silent.Load() {
		for _, member := range w.node.Members.All() {
			if member.ID != r.Self {
				r.Send(member.ID, whoLeads{r.Log.ClusterID})
			}
		}
	}
}

// logWarning logs a warning once, when it has lasted from one check to the next.
func (w *watch) logWarning() {
	warning := cmp.Or(w.alarm(), w.advice())
	if warning == w.seen && warning != w.logged {
		w.logged = warning
		if warning != "" {
			w.log.Warn("alarm: " + warning)
		}
	}
	w.seen = warning
}

// rejoin explains how a node that belongs to another cluster can become a member.
const rejoin = `If the cluster of %v is the one to keep, stop %v, start it with an empty directory, and add it as a member ("voter %[2]d", or POST /members)`

// alarm returns the node's alarm. If two clusters have met, it adds what to do.
func (w *watch) alarm() string {
	r := w.node.Catchup.Replication
	alarm := cmp.Or(w.obstacle(), r.Alarm(), w.node.Members.Fragility())
	if alarm == "" {
		return ""
	}

	for _, f := range r.Followers {
		if f.Foreign && r.Leads {
			return alarm + ". " + fmt.Sprintf(rejoin, r.Self, f.ID)
		}
	}
	if w.metStranger() {
		return alarm + ". " + fmt.Sprintf(rejoin, w.stranger, r.Self)
	}
	return alarm
}

// obstacle returns an alarm if the node has long been without a leader and knows why even a running majority
// may not elect one. Otherwise it returns "".
func (w *watch) obstacle() string {
	m := w.node.Members
	switch {
	case !w.silent.Load() || w.metStranger() || len(m.Voters()) == 0:
		return ""
	case w.waitsForLease():
		return w.leaseAdvice()
	case m.LostIn() != 0:
		const torn = "its log has lost its end, which may have been acknowledged, so its vote makes no quorum unless the candidate is sure to have everything from term %v. "
		return fmt.Sprintf(torn, m.LostIn()) + w.advice()
	case slices.Contains(m.Missing(), m.Self):
		return "it had not become a voter when the leader went, and only a leader can make it one. " + w.advice()
	}
	return ""
}

// waitsForLease reports whether this node may not yet help to choose a leader.
func (w *watch) waitsForLease() bool { return w.node.Now < w.node.BoundUntil }

// leaseAdvice explains that wait. Its words stay the same as time passes, so it is logged once.
func (w *watch) leaseAdvice() string {
	return fmt.Sprintf("%v may have granted a read lease before it was restarted, so it helps to choose no leader until %v after its start. "+
		"Leave it running: a restart begins the wait again", w.node.Self, w.node.BoundUntil-w.startedAt)
}

func (w *watch) metStranger() bool {
	return w.stranger != 0 && w.node.Now-w.strangerAt < longSilence
}

// advice explains how to get a leader if the node has long been without one. Otherwise it returns "".
func (w *watch) advice() string {
	m := w.node.Members
	switch {
	case !w.silent.Load():
		return ""
	case w.metStranger():
		return fmt.Sprintf("%v leads another cluster. ", w.stranger) + fmt.Sprintf(rejoin, w.stranger, m.Self)
	case len(m.Voters()) == 0:
		return fmt.Sprintf("%v has no data and hears from no leader. Start the other nodes or, if none of them has any data, start one with -new", m.Self)
	case w.waitsForLease():
		return w.leaseAdvice()
	case w.node.Now < w.node.BoundUntil+longSilence:
		return "" // the election has only now become possible
	}

	var voters []string
	for _, v := range m.Voters() {
		voters = append(voters, v.ID.String())
	}
	needed := fmt.Sprintf("%d of the voters (%s) with whole logs, or else all of them", len(voters)/2+1, strings.Join(voters, ", "))
	if w.node.Agent != nil {
		needed = "the control plane and " + needed
	}
	return fmt.Sprintf(`%v hears from no leader, and a new one needs %s. Start or reconnect those that are missing. `+
		`If all are running, see their status: one may be waiting for a lease. `+
		`If too many voters are gone for good, restart the node whose log is most up to date with -force-new-cluster NODE:%s, which may lose writes (in the shell: "help force-new-cluster")`,
		m.Self, needed, m.Log.ClusterID)
}
