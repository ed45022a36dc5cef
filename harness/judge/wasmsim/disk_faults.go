package wasmsim

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/memdisk"
)

// This file holds the faults that strike between two calls of a node to its disk.

// diskCall is a system call that changes the disk, or what a power failure may leave of it.
type diskCall struct {
	kind memdisk.Kind
	path string // for a rename, the new one
}

// describeGap says when the power fails, if that is between the calls last and next. Either may be zero.
func describeGap(last, next diskCall) string {
	words := map[memdisk.Kind]struct{ after, before string }{
		memdisk.Create:   {"the creation of %s", "%s is created"},
		memdisk.Append:   {"a write to %s", "a write to %s"},
		memdisk.Truncate: {"the truncation of %s", "%s is truncated"},
		memdisk.Rename:   {"the rename to %s", "the rename to %s"},
		memdisk.Remove:   {"the removal of %s", "%s is removed"},
		memdisk.Sync:     {"the sync of %s", "%s is synced"},
		memdisk.SyncDir:  {"the sync of the directory", "the directory is synced"},
	}
	var parts []string
	if last.kind != "" {
		parts = append(parts, " after "+strings.Replace(words[last.kind].after, "%s", last.path, 1))
	}
	if next.kind != "" {
		parts = append(parts, " before "+strings.Replace(words[next.kind].before, "%s", next.path, 1))
	}
	return strings.Join(parts, ",")
}

// pendingPowerCut makes the power fail before one of a node's next calls, or after a write that can be torn.
type pendingPowerCut struct {
	calls       int // it fails before the call that brings this to 0
	onTornWrite bool
	inOperation bool // whether it fails at the node's next reply at the latest, and the node is then examined
	silence     bool // see restartAndExamine
	rng         *rand.Rand
}

// expectOperation notes that n is about to get m. Its next call to the disk is then taken for the beginning of
// the operation that m asks for.
func (n *node) expectOperation(m message) {
	switch m.Kind {
	case raftwatch.InstallSnapshot:
		n.process.nextOperation = onInstalling
	case raftwatch.RequestVote:
		n.process.nextOperation = onVoting
	}
}

// beforeDiskCall is called by the node's process. It does not return if the power fails.
func (n *node) beforeDiskCall(call diskCall) {
	p := n.process
	switch operation := p.nextOperation; {
	case operation != "":
		p.nextOperation = ""
		n.simulation.fireTrigger(operation, n)
	case call.kind == memdisk.Create, call.kind == memdisk.Truncate, call.kind == memdisk.Remove:
		n.simulation.fireTrigger(onRewriting, n)
	}

	if f := n.pendingPowerCut; f != nil && !f.onTornWrite {
		f.calls--
		if f.calls == 0 {
			n.triggerPowerCut(describeGap(p.lastDiskCall, call))
		}
	}
	p.lastDiskCall = call
}

// afterWrite is like beforeDiskCall.
func (n *node) afterWrite(offset, length int64) {
	spansSectors := offset/memdisk.Sector < (offset+length-1)/memdisk.Sector
	if n.pendingPowerCut != nil && n.pendingPowerCut.onTornWrite && spansSectors {
		n.triggerPowerCut(describeGap(n.process.lastDiskCall, diskCall{}))
	}
}

// afterReply is like beforeDiskCall. The reply to m is on its way.
func (n *node) afterReply(m message) {
	if m.Kind != raftwatch.InstallSnapshot && m.Kind != raftwatch.RequestVote {
		return
	}
	n.process.nextOperation = ""
	if f := n.pendingPowerCut; f != nil && f.inOperation {
		n.triggerPowerCut(describeGap(n.process.lastDiskCall, diskCall{}) + " and its reply")
	}
}

func (n *node) triggerPowerCut(when string) {
	f, p := n.pendingPowerCut, n.process
	n.simulation.scheduleAfter(0, func() {
		switch {
		case f.inOperation:
			n.cutPower(when, n.drawLostWrites(f.rng))
			n.restartAndExamine(f.silence, f.rng)
		case f.onTornWrite:
			n.cutPower(when, n.drawTornWrites(f.rng))
			n.restartSoon(f.rng)
		default:
			n.cutPower(when, n.drawSurvivingWrites(f.rng))
			n.restartSoon(f.rng)
		}
		if n.simulation.healed {
			n.start()
		}
	})
	p.wait(forever, false)
}

// drawSurvivingWrites draws what a power failure leaves of the node's files. It favours the extremes.
func (n *node) drawSurvivingWrites(rng *rand.Rand) memdisk.Fate {
	fate := n.disk.Draw(rng)
	if extremes, _ := n.disk.Fates(5, rng); rng.IntN(4) == 0 {
		return pick(rng, extremes...)
	}
	return fate
}

// drawLostWrites is like drawSurvivingWrites, but more often nothing survives.
func (n *node) drawLostWrites(rng *rand.Rand) memdisk.Fate {
	return pick(rng, memdisk.Fate{}, n.drawSurvivingWrites(rng))
}

// drawTornWrites is like drawSurvivingWrites, but all fates are equally likely, so most keep a part of a write.
func (n *node) drawTornWrites(rng *rand.Rand) memdisk.Fate {
	fates, _ := n.disk.Fates(32, rng)
	return pick(rng, fates...)
}

// cutPower ends the node's process, if it has one. when continues the sentence that says so.
func (n *node) cutPower(when string, fate memdisk.Fate) {
	ran := n.stop()
	n.stalledUntil = 0
	e := history.Event{Kind: history.Fault, Node: n.name, Text: "the power fails" + when}
	if !n.simulation.job.KeepsWrites {
		if lost := n.disk.Describe(fate); len(lost) > 0 {
			e.Text += "; " + strings.ReplaceAll(strings.Join(lost, "; "), diskSeparator, "/")
			e.Code = cause.LostWrites
		}
		n.disk = n.disk.After(fate)
	}
	n.simulation.rec.Event(e)
	if ran {
		n.simulation.rec.Event(history.Event{Kind: history.Exit, Node: n.name, Text: "is down"})
	}
}

// restartAndExamine restarts n at once and makes it show what it has kept, before a leader can repair that.
// It gets late copies of the requests for votes in its last term. If silence is set, nothing else reaches it
// for a while, so it becomes a candidate and says where its log ends.
func (n *node) restartAndExamine(silence bool, rng *rand.Rand) {
	const longerThanAnElectionTimeout = 850 * time.Millisecond
	w := n.simulation
	w.scheduleAfter(time.Millisecond, func() {
		if w.healed {
			return
		}
		n.start()
		if w.job.DiskOnly || w.job.Stage < firstElectionStage {
			return
		}
		for _, other := range w.otherNodes(n) {
			for _, m := range w.link(other, n).voteRequests {
				if m.Term == w.watch.Term(n.id) {
					w.scheduleAfter(randomBetween(rng, 0, time.Millisecond), func() { w.deliverDuplicate(m) })
				}
			}
			if silence {
				w.cutLink(other, n, longerThanAnElectionTimeout)
			}
		}
	})
}

// stallSyncs lets no sync of n finish for a while, and may then cut its power. Meanwhile the leader reaches
// only a bare quorum, so that n's copy of an entry counts.
func (n *node) stallSyncs(rng *rand.Rand) {
	w := n.simulation
	if n.process == nil {
		return
	}
	d := min(randomBetween(rng, 100*time.Millisecond, 300*time.Millisecond), faultPhaseDuration-w.now)
	n.stalledUntil = max(n.stalledUntil, w.now+d)
	n.noteGoroutinesHeld(n.stalledUntil)
	n.recordFault(fmt.Sprint("its disk finishes no sync for ", d.Round(time.Millisecond)))

	if leader := w.network.leader; leader != nil {
		followers := slices.DeleteFunc(w.otherNodes(leader), func(other *node) bool { return other == n })
		rng.Shuffle(len(followers), func(i, j int) { followers[i], followers[j] = followers[j], followers[i] })
		for _, follower := range followers[:(len(w.nodes)-1)/2] {
			w.cutLink(leader, follower, d)
		}
	}

	if p := n.process; rng.IntN(4) > 0 {
		w.scheduleAfter(d-time.Millisecond, func() {
			if n.process == p && !w.healed {
				n.cutPower("", n.drawLostWrites(rng))
				n.restartAndExamine(true, rng)
			}
		})
	}
}
