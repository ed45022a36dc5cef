package clustersim

import (
	"errors"
	"slices"
	"time"

	"zeyrho/harness/lab/promotion"
	"zeyrho/harness/matrix/simcheck"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/util/slicesx"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/06-catchup/catchup"
	membership "zeyrho/steps/07-failover/members"
)

// The operator of operator.go knows more than any reader, and goes by the book. This one has only
// the shell and the API, and types whatever they accept. A command may lose writes only if it
// forces a leader, or destroys the last disk that has them: see excuse.

// adminTimeout is how long an operator's request may take, as on a real node.
const adminTimeout = 5 * time.Second

// refusedPromotion is the name under which a run counts the refusals of "promote longest".
const refusedPromotion = "refused promotions"

// fenceNode types "fence", which only the steps without elections have.
func (w *world) fenceNode(h *host) {
	if h.process != nil && !w.elects {
		w.count(string(fenceNode), 1)
		w.does(h, "fences %v", h.id)
		h.hand(h.fence)
	}
}

// excuse notes that acknowledged writes may be lost from now on.
func (w *world) excuse(why string) {
	w.count(simcheck.Excused, 1)
	w.tell("writes may be lost from here on: %s", why)
	w.event(history.Event{Kind: history.Note, Code: simcheck.Excused, Text: w.narrative[len(w.narrative)-1].text})
	w.careless = !w.elects // a forced cluster must keep every rule from its start
}

// fence does what POST /fence does. It must be called in a turn.
func (h *host) fence() { h.process.Replication.ObserveTerm(h.process.Term.Next(h.id)) }

// shell says how an operator types "promote longest".
type shell struct {
	hidden *host         // a node that it cannot reach; it may be nil
	delay  time.Duration // how long each of its requests is on its way
	forces bool          // whether a refusal is followed by the "promote N" that it names
}

// await has h run do in a turn, and returns what h says about itself then. Until that turn is synced,
// the world goes on. So any fault can fall between two requests of one command, and so can another command.
func (w *world) await(s shell, h *host, do func()) (report promotion.Node, err error) {
	var asked *process
	arrived, answered := false, false
	w.after(s.delay, func() {
		asked, arrived = h.process, true
		h.hand(func() {
			do()
			report = promotion.Of(h.process.Replication)
			if h.origin != nil {
				report.History = h.history()
			}
			h.process.Out.Replies = append(h.process.Out.Replies, func() { answered = true })
		})
	})

	deadline := w.now + adminTimeout
	w.runUntil(func() bool {
		isDown := arrived && (asked == nil || h.process != asked)
		return answered || isDown || w.now > deadline || w.over
	})
	if !answered {
		return promotion.Node{}, errors.New("it does not answer")
	}
	return report, nil
}

// promoteLongest types "promote longest" at one of two shells.
func (w *world) promoteLongest(s shell) {
	if w.shells == 2 || w.elects {
		return
	}
	w.shells++
	defer func() { w.shells-- }()

	var nodes []promotion.Node
	for _, h := range w.hosts {
		if h == s.hidden || h.learns() || h.paused > 0 {
			continue
		}
		if report, err := w.await(shell{}, h, func() {}); err == nil { // the shell asks all at once
			nodes = append(nodes, report)
		}
	}
	if w.over {
		return
	}

	fenced := map[string]promotion.Node{}
	fence := func(n promotion.Node) (promotion.Node, error) {
		h := w.pick(n.Name, 0)
		report, err := w.await(s, h, h.fence)
		if err == nil {
			fenced[n.Name] = report
			w.does(h, "has fenced %v in term %v; its log ends at %v", h.id, report.Term, endOf(report))
		}
		return report, err
	}
	look := func(n promotion.Node) (promotion.Node, error) { return w.await(shell{}, w.pick(n.Name, 0), func() {}) }

	choice, err := promotion.Longest(nodes, promotion.Requests{Fence: fence, Look: look})
	if _, tooFew := errors.AsType[*promotion.TooFew](err); tooFew {
		w.count(refusedPromotion, 1)
		w.tell("the shell says: %v", err)
		if s.forces {
			w.force(nodes)
		}
	}
	if err != nil || choice.Leads {
		return
	}
	w.checkChoice(choice.Name, fenced)

	h := w.pick(choice.Name, 0)
	w.count(string(promoteLongest), 1)
	w.does(h, "promotes %v, whose log is the most up to date", h.id)
	_, _ = w.await(s, h, func() { // if it fails, the operator will notice
		if h.process.Term == choice.Term { // the condition of POST /promote?epoch=
			_ = h.process.Promote()
		}
	})
}

// force types the "promote N" that a refusal names. Once everything is healed, the operator first brings
// back every voter. Then no disk has a write that N lacks, and that needs no excuse, unless a write was
// on a single disk. The same goes for a restored cluster in which some node has no backup.
func (w *world) force(answered []promotion.Node) {
	answered = slices.DeleteFunc(answered, func(n promotion.Node) bool { return w.pick(n.Name, 0).isOutsider() })
	if len(answered) == 0 {
		return
	}
	h := w.pick(slices.MaxFunc(answered, promotion.Compare).Name, 0)
	isRestoring := w.backups != nil && w.backups.restoring
	switch {
	case w.healed && len(answered) < w.plan.Nodes:
		w.replaceDeadMachines()
	case (w.healed || isRestoring) && len(answered) == w.plan.Nodes && w.plan.Acks > 1 && h.process != nil:
		w.appoint(h)
	default:
		w.promote(h)
	}
}

// checkChoice demands the most up-to-date of the logs that the fences have stopped. No excuse covers that.
func (w *world) checkChoice(chosen string, fenced map[string]promotion.Node) {
	for _, h := range w.hosts {
		own, other := endOf(fenced[chosen]), endOf(fenced[h.id.String()])
		if own.Before(other) {
			w.invariants.fail("the best log is promoted", "“promote longest” chooses %s, whose log ends at %v, although the log of %v ends at %v", chosen, own, h.id, other)
			return
		}
	}
}

// endOf returns the position at which the log of n ends.
func endOf(n promotion.Node) node.Position {
	return node.Position{Index: n.Last, Term: n.LastTerm}
}

// wipe ends a node and empties its disk, whether or not the others can do without it. It spares only
// the last log, without which there would be no store left to judge.
func (w *world) wipe(h *host, f *Fault) {
	hasLog := func(other *host) bool {
		mayLead := w.elects || !other.learns()
		return other != h && mayLead && !other.gone && w.invariants.of(other).safe.Index > 0
	}
	if h.absent || !slices.ContainsFunc(w.hosts, hasLog) {
		return
	}
	if !w.elects && !h.learns() && !w.othersHaveAllWrites(h) {
		w.excuse("no other voter has all the writes on the disk of " + h.name)
	}
	w.count(string(wipe), 1)
	w.crash(h, h.disk.Clone(), &Fault{Kind: DiskGone, For: f.For}, "")
}

// othersHaveAllWrites reports whether a voter other than h has the last committed entry on its disk.
func (w *world) othersHaveAllWrites(h *host) bool {
	g := w.invariants
	committed := node.Position{Index: g.most, Term: g.slot(g.most).committed}
	return slices.ContainsFunc(w.hosts, func(other *host) bool {
		s := g.of(other)
		return other != h && !other.learns() && !s.torn && !s.safe.Before(committed)
	})
}

// askForChange asks the node f.To to add or remove h, whatever the state of the cluster.
func (w *world) askForChange(h *host, f *Fault) {
	c := catchup.Change{ID: h.id, Gone: true}
	what := "remove " + h.name
	if f.Kind == addMember {
		c = catchup.Change{ID: h.id, Peer: h.address, Voter: f.Size > 0}
		what = "make " + h.name + []string{" a learner", " a voter"}[min(f.Size, 1)]
		h.absent = false
		w.restart(h)
	}

	asked := w.pick(f.To, f.Draw)
	if asked == nil || asked == w.plane {
		return
	}
	w.does(h, "asks %v to %s", asked.id, what)
	w.request(asked, c, w.now+adminTimeout, func() { w.count(string(f.Kind), 1) })

	if c.Gone && f.For > 0 {
		w.after(f.For.time(), func() {
			if h.process != nil && !w.healed && w.invariants.agreed(c) {
				w.does(h, "stops %v, which is not a member", h.id)
				h.exit()
			}
		})
	}
}

// request asks h for a change, again and again while h says that it is too early, as the API does.
// If h accepts, it calls accepted.
func (w *world) request(h *host, c catchup.Change, deadline time.Duration, accepted func()) {
	if h.process == nil || w.healed || w.now > deadline {
		return
	}
	h.hand(func() {
		err := h.process.change(c)
		if err == nil {
			accepted()
		} else if errors.Is(err, membership.ErrTooEarly) {
			w.after(10*ms, func() { w.request(h, c, deadline, accepted) })
		}
	})
}

// attendAtShell is the round of this operator where nobody elects, once everything is healed. It names
// every learner again, as the shell does when it starts: a promotion may have cut off that entry.
func (w *world) attendAtShell() {
	isNew := func(h *host) bool { return !h.learns() && h.process.Replica.New }
	if slices.ContainsFunc(w.running(), isNew) { // it may lack witnesses
		w.replaceDeadMachines()
	}
	w.promoteLongest(shell{forces: true})
	l := w.leader()
	for _, h := range w.hosts {
		if l != nil && h.learns() && !h.absent && !w.invariants.who(l).has(h.id) {
			l.askFor(catchup.Change{ID: h.id, Peer: h.address})
		}
	}
}

// replaceDeadMachines starts the nodes that were gone for good, with empty disks.
func (w *world) replaceDeadMachines() {
	for _, h := range slicesx.Filter(w.hosts, func(h *host) bool { return h.gone }) {
		w.does(h, "starts %v on a new machine", h.id)
		h.gone = false
		w.restart(h)
	}
}

// endStrangers ends the nodes that are running without being members, as the shell's "remove" does.
// They get no log, so nothing is promised to a client that asks them.
func (w *world) endStrangers() {
	for _, h := range w.hosts {
		if !h.absent && !h.gone && !w.invariants.committedMembers().has(h.id) {
			h.exitForGood()
		}
	}
}
