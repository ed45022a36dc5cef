package stages

import (
	"fmt"
	"net/http"
	"os"

	"zeyrho/harness/check"
	"zeyrho/harness/history"
	"zeyrho/harness/internal/curl"
	"zeyrho/harness/internal/describe"
	"zeyrho/harness/internal/guarantee"
	"zeyrho/harness/internal/rig"
	"zeyrho/harness/internal/workload"
)

// This file finds out what a follower of the reader's store holds. Nobody can look into a follower, so a test
// leaves the leader no other way to a quorum, and then lets the follower take over.

// A leaderReplacement puts successor in the place of the leader, which is lost for good. The third node is
// down when it is called.
type leaderReplacement func(c *rig.Cluster, successor, third int)

// replacementAt returns how a store that has come as far as a stage gets a new leader.
func replacementAt(stage int) leaderReplacement {
	if stage >= 7 {
		return replaceByElection
	}
	return replaceByHand
}

// replaceByHand is for stores that cannot elect: a new machine gets a copy of the successor's disk.
func replaceByHand(c *rig.Cluster, successor, third int) {
	killAll(c)
	dir := c.Node(c.Leader).Dir
	c.R.Note(rig.NodeName(c.Leader), "a new machine starts with a copy of %s's directory", rig.NodeName(successor))
	c.R.Must(os.RemoveAll(dir))
	c.R.Must(os.CopyFS(dir, os.DirFS(c.Node(successor).Dir)))
	if tap(c) != nil {
		tap(c).RecordRestart(c.Leader, true)
	}
	c.Start(successor)
	c.Start(third)
	c.Start(c.Leader)
}

// replaceByElection leaves it to the other two nodes. The one that is behind asks first.
func replaceByElection(c *rig.Cluster, successor, third int) {
	killAll(c)
	startWhenAsked(c, nextVote(c, successor, third), 1)
}

func killAll(c *rig.Cluster) {
	for _, n := range c.Nodes {
		n.Kill()
	}
}

// hasQuorum reports whether a leader can commit, and records the answer for checker. The other
// arguments say why it must be able to.
func hasQuorum(c *rig.Cluster, checker, format string, args ...any) bool {
	err := c.WaitForLeader()
	c.R.ExitIfAborted()
	why := fmt.Sprintf(format, args...)
	if err != nil {
		why += "; yet " + err.Error()
	}
	c.R.ExpectInTime(checker, err == nil, "%s", why)
	return err == nil
}

// breakLinks breaks the connections to and from node i. Messages that were held up are lost.
func breakLinks(c *rig.Cluster, i int) {
	for _, link := range c.LinksOf(i) {
		c.Links[link].Break()
	}
}

func catchUpCheckers() []check.Checker {
	return []check.Checker{check.Witness("catch-up"), check.Durable, guarantee.Linearizable, check.Versions, check.Witness("numbers"), guarantee.AnsweredWithoutFaults}
}

// catchUp takes a follower down while write runs. Then it brings that follower back in place of the
// other. In the end, it takes over.
func catchUp(r *rig.Run, replace leaderReplacement, write func()) {
	c := r.Cluster()
	findLeader(c)
	leader := c.Leader
	late, other := c.Followers()
	r.RecordFault(rig.NodeName(late), "kill -9")
	c.Node(late).Kill()
	remembered := rememberSession(r)
	write()

	r.RecordFault(rig.NodeName(late), "it is restarted; kill -9 of "+rig.NodeName(other))
	c.Node(other).Kill()
	c.Start(late)
	if !hasQuorum(c, "catch-up", "%s is back and %s is down, so the leader needs %[1]s for a quorum", rig.NodeName(late), rig.NodeName(other)) {
		return
	}
	r.Load("warm-up", 4, workload.MixedOps(30, []string{"more"})) // it may take a snapshot of what it has made of all this

	r.RecordFault(rig.NodeName(leader), "the leader burns")
	c.Leader = leader
	replace(c, late, other)
	c.AwaitLeader()
	remembered()
	readBackAndWrite(r, workload.Keys(4))
}

// readBackAndWrite reads the keys before anything is written over them. Then it writes them, which
// shows where the versions go on.
func readBackAndWrite(r *rig.Run, names []string) {
	r.ReadBack(names...)
	r.Load("warm-up", 1, overwriteKeys(len(names), 0))
}

// overwriteKeys writes four keys in turn, n times in all, with values of at least size bytes.
func overwriteKeys(n, size int) func(*rig.Worker) {
	return func(w *rig.Worker) {
		w.Pad = size
		for i := range n {
			if w.Put(workload.Keys(4)[i%4], w.Value(), nil).Outcome != history.OK {
				return
			}
		}
	}
}

// rememberSession makes a numbered write. It returns a function that sends the write again and
// expects the first answer.
func rememberSession(r *rig.Run) (again func()) {
	if lacksSessions(r) {
		return func() { r.Expect("numbers", true, "the store has no sessions to remember") }
	}
	g := &prober{}
	last := curl.Request{Method: http.MethodDelete, Path: "/kv/seats", Header: "Idempotency-Key: SESSION/2"}
	for _, q := range []probe{
		{curl.Request{Method: http.MethodPost, Path: "/sessions"}, g.expectSession},
		{curl.Request{Method: http.MethodPut, Path: "/kv/seats", Body: "40", Header: "Idempotency-Key: SESSION/1"}, g.expectWritten},
		{last, g.expectWritten},
	} {
		if !runProbe(r, "numbers", g, q) {
			r.Abort() // the history knows nothing of a key that these requests may have left
		}
	}
	return func() {
		if runProbe(r, "numbers", g, probe{last, g.expectSameAnswer}) {
			r.Expect("numbers", true, describe.AsGuaranteed)
		}
	}
}
