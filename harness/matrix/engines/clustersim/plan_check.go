package clustersim

import (
	"cmp"
	"encoding/json/v2"
	"fmt"
	"slices"
	"strings"

	"zeyrho/harness/rig/feature"
	"zeyrho/harness/rig/limits"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/07-failover/controlplane"
	"zeyrho/steps/07-failover/reads"
	"zeyrho/steps/support/saved"
)

// ReadPlan reads the JSON of a plan. An error names the offset or the field of the mistake.
func ReadPlan(text []byte) (p Plan, err error) {
	text, err = saved.Decode(text)
	if err == nil {
		err = json.Unmarshal(text, &p, json.RejectUnknownMembers(true))
	}
	if err != nil {
		return p, fmt.Errorf("sim: read the plan: %w", err)
	}
	for i := range p.Faults {
		p.Faults[i].When.renameMessage()
	}
	if value, saved := p.Limits["replication.compareBytes"]; saved { // its name in plans of earlier releases
		p.Limits["guard.compareBytes"] = value
		delete(p.Limits, "replication.compareBytes")
	}
	return p, p.check()
}

// maxNodes is the most nodes there can be, apart from the control plane: see entry.disks.
const maxNodes = 63

// check refuses a plan that cannot be carried out as it is written. A run that silently left out a
// fault would pass for the wrong reason.
func (p Plan) check() error {
	if err := cmp.Or(p.checkCluster(), p.checkWork(), p.checkSettings(), p.checkFaults()); err != nil {
		return fmt.Errorf("sim: %w", err)
	}
	return nil
}

func (p Plan) checkCluster() error {
	switch {
	case p.Nodes < 1 || p.Nodes > maxNodes || p.Learners < 0 || p.Learners > maxNodes-p.Nodes || p.Late < 0 || p.Late >= p.Nodes:
		return fmt.Errorf(`"nodes" is %d, "late" %d and "learners" %d: a plan needs a node that is not late, and may have %d in all`, p.Nodes, p.Late, p.Learners, maxNodes)
	case p.Acks < 1 || p.Acks > p.Nodes:
		return fmt.Errorf(`"acks" is %d: it must be between 1 and "nodes", which is %d`, p.Acks, p.Nodes)
	}
	return nil
}

func (p Plan) checkSettings() error {
	if !slices.Contains(Columns(), p.Column) {
		return fmt.Errorf("nothing is known about column %q; there are %s", p.Column, strings.Join(Columns(), ", "))
	}
	if p.Groups > 1 && !feature.Transactions.In(p.Column) {
		return fmt.Errorf("groups: step %s has only one group; several need step 08", p.Column)
	}
	if p.Raft == Plain && (!slices.Contains(electing, p.Column) || p.Lease > 0) {
		return fmt.Errorf("raft: %q needs one of the columns %s, and no lease", p.Raft, strings.Join(electing, ", "))
	}
	if err := limits.Values(p.Limits).Check(); err != nil {
		return fmt.Errorf("limits: %w", err)
	}
	return cmp.Or(
		oneOf("operator", p.Operator, Soon, AtLast, atShell),
		oneOf("raft", p.Raft, Extended, Plain),
		oneOf("stage", p.Stage, "", controlplane.Any, controlplane.Longest, controlplane.Confirmed),
		between("groups", p.Groups, 0, 'z'-'a'+1),
		notNegative("segment", p.Segment),
		notNegative("snapshot", p.Snapshot),
		notNegative("keep", p.Keep),
		notNegative("queue", p.Queue),
		notNegative("batch", p.Batch),
		notNegative("sync", p.Sync),
		notNegative("entry", p.Entry),
		notNegative("jobs", p.Jobs),
		notNegative("lease", p.Lease),
		notNegative("timeout", p.Timeout),
		notNegative("gap", p.Gap),
		notNegative("times.warm_up", p.Times.WarmUp),
		notNegative("times.faults", p.Times.Faults),
		notNegative("times.settle", p.Times.Settle),
		notNegative("times.live", p.Times.Live),
	)
}

func (p Plan) checkWork() error {
	w := p.Work
	if w.Clients < 1 || w.Keys < 1 || w.Keys > clientKeys || w.Rate < 1 {
		return fmt.Errorf("work: a plan needs clients, something for them to do, and at most %d keys for each", clientKeys)
	}
	if len(w.Script) > w.Clients {
		return fmt.Errorf("work.script: it is for %d clients, but work.clients is %d", len(w.Script), w.Clients)
	}
	for client, ops := range w.Script {
		for i, op := range ops {
			if err := p.checkOp(op); err != nil {
				return fmt.Errorf("work.script[%d][%d].%w", client, i, err)
			}
		}
	}
	return cmp.Or(
		between("work.writes", w.Writes, 0, 100),
		between("work.numbered", w.Numbered, 0, 100),
		between("work.session", w.Session, 0, 100),
		between("work.stale", w.Stale, 0, 100),
		between("work.anywhere", w.Anywhere, 0, 100),
		between("work.cold", w.Cold, 0, 100),
		between("work.odd", w.Odd, 0, 100),
		notNegative("work.rush", w.Rush),
		notNegative("work.size", w.Size),
		notNegative("work.patience", w.Patience),
	)
}

// checkOp returns an error that begins with the name of the field that is wrong.
func (p Plan) checkOp(op Op) error {
	if !slices.Contains([]string{"get", "put", "delete", "scan", round}, op.Do) || op.Do == round && program(p.Scenario) == nil {
		return fmt.Errorf("do: a client of %q cannot do %q", p.Scenario, op.Do)
	}
	return cmp.Or(
		oneOf("if", op.If, "", "absent", "now"),
		oneOf("level", op.Level, "", replication.Leader, replication.Session, replication.Stale, reads.Linearizable),
		between("node", op.Node, 0, p.Nodes+p.Learners),
		notNegative("pause", op.Pause),
	)
}

func (p Plan) checkFaults() error {
	for i, f := range p.Faults {
		if err := p.checkFault(f); err != nil {
			return fmt.Errorf("faults[%d].%w", i, err)
		}
	}
	return nil
}

// victimless are the kinds of fault that need no Node.
var victimless = []Kind{PowerAll, Takeover, Loss, Batches, Twice, Late, LoseRequest, LoseReply, LateClients, Drop, Hold, Repeat, promoteLongest, forceNew, backUp, restoreAll}

// checkFault returns an error that begins with the name of the field that is wrong.
func (p Plan) checkFault(f Fault) error {
	switch {
	case !slices.Contains(kinds, f.Kind):
		return fmt.Errorf("kind: there is no fault %q; there are %q", f.Kind, kinds)
	case f.Node == "" && !slices.Contains(victimless, f.Kind):
		return fmt.Errorf("node: %s needs one, such as n1 or leader", f.Kind)
	case f.To == "" && (f.Kind == Cut || f.Kind == Flap):
		return fmt.Errorf("to: %s needs the other end of the link", f.Kind)
	case f.To == "" && (f.Kind == addMember || f.Kind == removeMember):
		return fmt.Errorf("to: %s needs the node that is asked, such as leader", f.Kind)
	case slices.Contains(onDirectories, f.Kind) && (p.Groups > 1 || p.Operator != atShell):
		return fmt.Errorf("kind: %s needs a single group, and the operator %q", f.Kind, atShell)
	case f.At < 0 || f.At > p.Times.Faults:
		return fmt.Errorf("at: %v is not within the %v of times.faults", f.At, p.Times.Faults)
	case f.For < 0 && (f.For != forGood || f.Kind == PowerAll || f.Kind == restoreAll):
		return notNegative("for", f.For)
	case f.Size < 0 && f.Kind != Drift:
		return notNegative("size", f.Size)
	}
	return cmp.Or(f.checkTrigger(), p.checkNode("node", f.Node, f.When), p.checkNode("to", f.To, f.When))
}

// checkTrigger checks the form of the event. Whether it ever occurs, only the run can tell: see
// world.untriggered.
func (f Fault) checkTrigger() error {
	t := f.When
	known := slices.Contains(roleEvents, t.Event) || t.aboutMessage() || strings.HasPrefix(t.Event, aboutTo)
	switch single := slices.Contains(onMessage, f.Kind); {
	case f.triggered() && !known:
		return fmt.Errorf("when.event: %q is not one of %q, and does not begin with %q, %q or %q", t.Event, roleEvents, sends, receives, aboutTo)
	case single && !strings.HasPrefix(t.Event, sends):
		return fmt.Errorf("when.event: %s needs a message, such as %q", f.Kind, sends+"AppendEntriesReply (Success)")
	case single && t.Delay != 0:
		return fmt.Errorf("when.delay: %s strikes as the message leaves; say with \"for\" when it arrives", f.Kind)
	case single && f.For < 0:
		return notNegative("for", f.For)
	}
	return cmp.Or(notNegative("when.nth", t.Nth), notNegative("when.delay", t.Delay))
}

// checkNode checks that name is empty, one of the plan's nodes, or a role, which nobody need have.
func (p Plan) checkNode(field, name string, when Trigger) error {
	roles := []string{leader, follower, laggard, controller}
	if when.Event != "" {
		roles = append(roles, self)
	}
	if when.aboutMessage() {
		roles = append(roles, peer)
	}
	if name == "" || slices.Contains(roles, name) {
		return nil
	}
	last := node.ID(p.Nodes + p.Learners)
	id, err := node.ParseID(name)
	if err == nil && id.String() == name && id <= last {
		return nil
	}
	return fmt.Errorf("%s: there is no node %q; there are n1 to %v, and the roles %s", field, name, last, strings.Join(roles, ", "))
}

// dropImpossibleFaults removes the faults for which the plan has too few nodes or too little time.
func (p *Plan) dropImpossibleFaults() {
	p.Faults = slices.DeleteFunc(p.Faults, func(f Fault) bool { return p.checkFault(f) != nil })
}

func oneOf[T ~string](field string, value T, allowed ...T) error {
	if !slices.Contains(allowed, value) {
		return fmt.Errorf("%s: %q is not one of %q", field, value, allowed)
	}
	return nil
}

func between(field string, value, least, most int) error {
	if value < least || value > most {
		return fmt.Errorf("%s: %d is not between %d and %d", field, value, least, most)
	}
	return nil
}

func notNegative[T ~int | ~int64](field string, value T) error {
	if value < 0 {
		return fmt.Errorf("%s: %v is negative", field, value)
	}
	return nil
}
