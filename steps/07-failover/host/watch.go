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

// watch is a node.Module that only monitors. It tells the operator when this node has a problem, such as
// having no leader, and what to do about it.
type watch struct {
	node *store.Node
	log  *slog.Logger

	silent    atomic.Bool // whether the node has had no leader for api.LongSilence (2 s); read by other goroutines
	startedAt time.Duration
	ledAt     time.Duration // when the node last had a leader, or else when it started
	checkedAt time.Duration
	seen      string // the warning that the previous check found; a warning is logged only if the next check finds it too
	logged    string // the warning that was logged last

	stranger   node.ID // the leader of another cluster that has sent this node an AppendEntries; 0 if none has
	strangerAt time.Duration
}

// whoLeads is the message that a node sends to the other members when it has had no leader for a long time.
// Only the leader of a different cluster answers, with a heartbeat. That is how a member of the old
// cluster learns that -force-new-cluster has created a new one.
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

// logWarning logs the current alarm or advice once, after two checks in a row have found the same text.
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

// trouble is the reason why a node has had no leader for a long time.
type trouble int

const (
	noTrouble    trouble = iota
	otherCluster         // this node gets heartbeats from the leader of another cluster
	noData               // this node has no data yet, so it knows of no voters
	leaseWait            // this node might have granted a read lease before it restarted, and is waiting for that lease to expire
	restored             // this node was restored from a backup, and the first election after a restore needs every voter to take part
	tornLog              // this node's log might have lost its last entries, so its vote counts towards a quorum only if the candidate is sure to have them
	notYetVoter          // this node is still a learner: the leader was lost before it could make this node a voter
	noQuorum             // nothing is wrong with this node, so too many other nodes must be unreachable
)

// diagnose returns why this node has no leader: the first reason that applies. advice.go has the operator's message for each.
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

// twoClusters reports, in met, whether this node is in contact with a different cluster. Either this node is a
// leader and one of its peers belongs to another cluster, or another cluster's leader has contacted this node. If
// met is true, twoClusters also returns the ID of that leader, and of the node outside the leader's cluster.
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

// waitsForLease reports whether a read lease that this node granted before its restart could still be valid.
// Until the lease expires, the node takes no part in choosing a leader.
func (w *watch) waitsForLease() bool { return w.node.Now < w.node.Lease.BoundUntil() }

// electionIsOverdue reports whether a leader should have been chosen by now. The node allows api.LongSilence (2 s)
// for that. The time counts from the node's start or, if the node had to wait for an old read lease to expire,
// from the end of that wait.
func (w *watch) electionIsOverdue() bool {
	return w.node.Now >= w.node.Lease.BoundUntil()+api.LongSilence
}
