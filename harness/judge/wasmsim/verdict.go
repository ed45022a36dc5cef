package wasmsim

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/util/slicesx"
)

// Result is the outcome of a run.
type Result struct {
	Job      Job
	Findings []check.Finding // all findings except passes; a cause comes before its symptoms
	Digest   uint64          // the same for two runs in which the same was sent at the same instants

	Nodes             int
	FirstMembers      string   // as 1,2,3; "" unless the members may change
	Faults            []int    // the numbers of the faults in its plan
	Conditions        []string // what was wrong with the network and the clocks throughout
	Draws             []Draw   // what was unusual about the clients' data
	FaultsInjected    int      // how many faults were injected
	OpsServed         int      // operations that were answered while the faults went on
	BankTransfers     int      `json:"Transfers"` // transfers that succeeded
	WhyRulesUnchecked string   // why the rules of figure 2 could not be checked; "" if they could
	UnknownRuntime    bool     // whether the guest has not found the generators of Go's runtime, so that a print may change the run
	Messages          int
	Simulated         time.Duration
	Measurements      []Measurement // what a challenge has measured; nil unless the run has passed

	History *history.History // nil unless the job asks for it
}

// DecidingFinding returns the finding that decides the run.
func (r Result) DecidingFinding() check.Finding {
	if len(r.Findings) == 0 {
		return check.Finding{Verdict: check.Pass}
	}
	return check.All(r.Findings)
}

// FailsLike reports whether r breaks a guarantee, and the same checker objects to it as to other.
func (r Result) FailsLike(other Result) bool {
	f := r.DecidingFinding()
	return f.Verdict == check.Violation && f.Checker == other.DecidingFinding().Checker
}

// minOpsServed is how many operations must be answered during the faults, for a run to show anything.
const minOpsServed = 20

// DidTooLittle reports whether the store has done too little work for the run to count.
func (r Result) DidTooLittle() bool {
	return r.OpsServed < minOpsServed || r.Job.Stage >= firstTxnStage && r.BankTransfers == 0
}

// run carries out a job.
func (p *program) run(job Job, marker *resumeMarker) Result {
	w := newSimulation(p, job, marker)
	w.run()
	h := w.rec.History()

	r := Result{Job: job, Digest: w.digest, Nodes: len(w.nodes), Faults: w.plan.faultNumbers, Messages: w.network.messages, Simulated: w.now}
	r.Conditions, r.FaultsInjected, r.BankTransfers = w.plan.describeConditions(), w.faultsInjected, w.clients.bankTransfers
	r.Draws, r.UnknownRuntime = w.plan.draws, w.unknownRuntime
	if w.operator != nil {
		r.FirstMembers, h.Events = listText(w.plan.group.Members), w.operator.addAnswers(h.Events)
	}
	if w.watch != nil && w.watch.Err() != nil {
		r.WhyRulesUnchecked = w.watch.Err().Error()
	} else if w.network.messages > 0 && w.network.leader == nil {
		r.WhyRulesUnchecked = "no node has sent an AppendEntries"
	}
	r.OpsServed = slicesx.Count(h.Ops, func(op history.Op) bool { return op.Outcome == history.OK && op.Return < int64(faultPhaseDuration) })
	r.Findings = w.collectFindings(&h)
	if len(r.Findings) == 0 {
		r.Measurements = w.measurements
	}
	if job.WithHistory {
		r.History = &h
	}
	return r
}

// collectFindings returns the findings of a run that are not passes.
func (w *simulation) collectFindings(h *history.History) []check.Finding {
	if rule := check.Witness(raftwatch.Checker)(h); rule.Verdict == check.Violation {
		return []check.Finding{rule}
	}

	findings := w.judgeAnswers(h)
	switch {
	case w.finding == nil:
	case w.mayBeASymptom(*w.finding):
		findings = append(findings, *w.finding)
	default:
		findings = slices.Insert(findings, 0, *w.finding)
	}
	return slices.DeleteFunc(findings, func(f check.Finding) bool { return f.Verdict == check.Pass })
}

// mayBeASymptom reports whether a wrong answer says more than f: the store has stalled, has missed a script's
// demand, or has lost a session in the last restart, perhaps along with much else.
func (w *simulation) mayBeASymptom(f check.Finding) bool {
	if f.Checker == cause.SessionsChecker {
		return w.clients.allKeysRead
	}
	return slices.Contains([]string{cause.LivenessChecker, cause.ChallengeChecker, MembersChecker}, f.Checker)
}

// judgeAnswers runs every checker on all that the clients have asked and heard.
func (w *simulation) judgeAnswers(h *history.History) []check.Finding {
	durable := check.Durable
	if w.finding != nil || w.job.NoLastRestart { // some keys have not been read
		durable = ifViolated(durable)
	}
	bank := check.Bank(accountPrefix, 0, "faults", check.Liveness, check.Quiet)
	findings := check.Judge(h, durable, check.Linearizable(time.Minute), versionsOutsideTxns, check.Versions, check.Scans, check.Once, ifViolated(bank), check.Serializable)

	// To the other checkers, the value of a refused write is merely one that nobody wrote.
	blamesRefusal := func(f check.Finding) bool { return len(f.Ops) > 0 && h.Ops[f.Ops[0]].Outcome == history.Fail }
	if i := slices.IndexFunc(findings, blamesRefusal); i >= 0 {
		findings[0], findings[i] = findings[i], findings[0]
	}
	return findings
}

// versionsOutsideTxns also sees one version on two keys, which check.Versions allows once there are transactions.
func versionsOutsideTxns(h *history.History) check.Finding {
	rest := *h
	rest.Ops = slices.DeleteFunc(slices.Clone(h.Ops), func(op history.Op) bool {
		return op.Kind == history.Txn || op.Key == "" || strings.HasPrefix(op.Key, accountPrefix)
	})
	return check.Versions(&rest)
}

// ifViolated returns a checker that passes where c has seen too little.
func ifViolated(c check.Checker) check.Checker {
	return func(h *history.History) check.Finding {
		if f := c(h); f.Verdict == check.Violation {
			return f
		}
		return check.Finding{Verdict: check.Pass}
	}
}

// reportNoProgress ends a run whose clients have not finished in time.
func (w *simulation) reportNoProgress() {
	if !w.clients.allKeysRead {
		w.reportStall(fmt.Sprintf("%v after the last fault, a quorum is running and the network has healed, but clients are still not served", recoveryLimit))
	}
}

// reportStall ends the run. After the complaint, it says what each node has last answered, and where its
// goroutines wait for a lock.
func (w *simulation) reportStall(complaint string) {
	lines := []string{complaint + ". What they last heard:"}
	for _, n := range w.nodes {
		line := fmt.Sprintf("  %s: %s", n.name, w.clients.lastAnswer[n.id])
		if p := n.process; p != nil {
			p.sendRequest(frameStacks, "", nil, func(stacks []byte) { line += describeLockWaits(string(stacks)) })
		}
		lines = append(lines, line)
	}
	w.reportViolation(cause.LivenessChecker, "%s", strings.Join(lines, "\n"))
}

// lockCallerFrame matches the frames of package sync at the top of a goroutine's stack, and then the file and
// line of their caller.
var lockCallerFrame = regexp.MustCompile(`(?m)(?:^(?:internal/)?sync\..*\n.*\n)+.*\n\t(?:.*/)?([^/\s]+:\d+)`)

// describeLockWaits returns the end of a sentence that says where goroutines wait for a lock, or "" if none
// does.
func describeLockWaits(stacks string) string {
	places := map[string]bool{}
	for stack := range strings.SplitSeq(stacks, "\n\n") {
		state, _, _ := strings.Cut(stack, "\n")
		if frame := lockCallerFrame.FindStringSubmatch(stack); frame != nil && strings.Contains(state, "Mutex") {
			places[frame[1]] = true
		}
	}
	if len(places) == 0 {
		return ""
	}
	return "; perhaps a deadlock: goroutines wait for a lock at " + strings.Join(slices.Sorted(maps.Keys(places)), ", ")
}
