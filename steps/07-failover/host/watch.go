package host

import (
	"cmp"
	"log/slog"
	"reflect"
	"slices"
	"sync/atomic"
	"time"

	"zeyrho/steps/05-replication/api"
	"zeyrho/steps/05-replication/guard"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/07-failover/store"
)

// watch is a module that decides nothing. It tells the operator
// when a node is in trouble, and what to do about it.
type watch struct {
	node *store.Node
	log  *slog.Logger

	silent    atomic.Bool // whether the node has had no leader for api.LongSilence; read outside turns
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
			r.Send(m.From, replication.AppendEntries{Term: r.Term})
		}
	case replication.AppendEntries:
		header, _ := m.Header.(guard.AppendHeader)
		if r.Log.ClusterID != "" && header.ClusterID != r.Log.ClusterID {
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
	w.silent.Store(r.Now-w.ledAt > api.LongSilence)

	if r.Now-w.checkedAt < api.LongSilence/4 {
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

// trouble is the reason why a node has long been without a leader.
type trouble int

const (
	noTrouble    trouble = iota
	otherCluster         // the leader that it hears belongs to another cluster
	noData               // it knows of no voters
	leaseWait            // it may not yet help to choose a leader
	restored             // it was restored from a backup, so its vote makes no quorum
	tornLog              // its log has lost its end, so its vote may make no quorum
	notYetVoter          // the leader went before making it a voter
	noQuorum             // nothing is wrong with this node, so others must be missing
)

// diagnose returns the first trouble that the node has. For what to say about it, see advice.go.
func (w *watch) diagnose() trouble {
	m := w.node.Members
	switch {
	case !w.silent.Load():
		return noTrouble
	case w.metStranger():
		return otherCluster
	case len(m.Voters()) == 0:
		return noData
	case w.waitsForLease():
		return leaseWait
	case m.Replica.Restored():
		return restored
	case m.Replica.LostIn() != 0:
		return tornLog
	case slices.Contains(m.Missing(), m.Replica.Self):
		return notYetVoter
	}
	return noQuorum
}

// twoClusters reports whether this node is one of two that have met: a leader, and a node of another cluster.
func (w *watch) twoClusters() (leader, outsider node.ID, met bool) {
	r := w.node.Catchup.Replication
	for _, f := range r.Followers {
		if w.node.Guard.Peer(f.ID).Foreign && r.Leads {
			return r.Self, f.ID, true
		}
	}
	return w.stranger, r.Self, w.metStranger()
}

func (w *watch) metStranger() bool {
	return w.stranger != 0 && w.node.Now-w.strangerAt < api.LongSilence
}

// waitsForLease reports whether this node may not yet help to choose a leader.
func (w *watch) waitsForLease() bool { return w.node.Now < w.node.Lease.BoundUntil() }

// electionIsOverdue reports whether an election has been possible for a long time.
func (w *watch) electionIsOverdue() bool {
	return w.node.Now >= w.node.Lease.BoundUntil()+api.LongSilence
}
