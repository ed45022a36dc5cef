package cases

import (
	"fmt"
	"sync/atomic"

	"zeyrho/harness/rig"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/workload"
)

const (
	accounts = 4
	opening  = 100
)

// bank has some workers move money while the others, the auditors, add it up.
type bank struct {
	moversLeft atomic.Int64 // how many workers have money still to move
	audits     atomic.Int64 // how many scans have ended
	isWrong    atomic.Bool  // whether one of them has shown a wrong total
}

const (
	movers   = 2
	auditors = movers + 1
)

// Transfers moves money between accounts, using move, while others add it up. It stops early once somebody has seen
// a wrong total.
func Transfers(r *rig.Run, move func(w *rig.Worker, from, to string, amount int)) {
	new(bank).run(r, move)
}

// transferKeyByKey is Transfers with a conditional put for each account. An auditor looks between the two.
func transferKeyByKey(r *rig.Run) {
	var b bank
	b.run(r, func(w *rig.Worker, from, to string, amount int) {
		workload.Add(w, from, -amount)
		b.awaitAudit(r)
		workload.Add(w, to, amount)
	})
}

// run has the auditors at work from before the first transfer until after the last.
func (b *bank) run(r *rig.Run, move func(w *rig.Worker, from, to string, amount int)) {
	r.Load("warm-up", 1, func(w *rig.Worker) {
		for i := range accounts {
			w.Require(w.Put(account(i), fmt.Sprint(opening), nil))
		}
	})
	goesOn := func() bool { return !b.isWrong.Load() && r.Ctx.Err() == nil }
	b.moversLeft.Store(movers)
	r.Load(check.Liveness, movers+auditors, func(w *rig.Worker) {
		if w.N%2 == 0 {
			for b.moversLeft.Load() > 0 && goesOn() {
				b.audit(w)
			}
			return
		}
		defer b.moversLeft.Add(-1)
		b.awaitAudit(r)
		for i := 0; i < r.Scaled(100) && goesOn(); i++ {
			from := w.Rand.IntN(accounts)
			move(w, account(from), account((from+1)%accounts), 1+w.Rand.IntN(5))
		}
	})
	r.Load(check.Quiet, 1, func(w *rig.Worker) { w.Scan("acct-", "", 0) })
}

func (b *bank) audit(w *rig.Worker) {
	total, n := 0, 0
	for _, it := range w.Scan("acct-", "", 0).Items {
		fmt.Sscan(it.Value, &n)
		total += n
	}
	b.isWrong.CompareAndSwap(false, total != accounts*opening)
	b.audits.Add(1)
}

// awaitAudit waits until a whole scan has begun and ended, unless one has already shown a wrong total.
func (b *bank) awaitAudit(r *rig.Run) {
	earlier := b.audits.Load() + auditors // each of them may be in the middle of a scan
	r.Await("somebody lists the accounts", func() bool { return b.audits.Load() > earlier || b.isWrong.Load() })
}

func account(i int) string { return fmt.Sprintf("acct-%d", i) }
