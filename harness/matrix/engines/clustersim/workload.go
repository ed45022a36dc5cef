package clustersim

import (
	"math/rand/v2"
	"strconv"
	"strings"
	"time"

	"zeyrho/harness/rig/history"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/07-failover/reads"
)

// opGenerator draws the operations of one client. Each operation has its own random source, so none
// depends on earlier ones, and any of them can be left out.
type opGenerator struct {
	plan    *Plan
	client  int
	pcg     *rand.PCG
	rng     *rand.Rand
	program func(*Client) // nil if operations are drawn one by one
}

func newOpGenerator(p *Plan, client int) opGenerator {
	pcg := rand.NewPCG(0, 0)
	return opGenerator{p, client, pcg, rand.New(pcg), program(p.Scenario)}
}

// pause seeds the source for the i-th operation, or round. It returns how long after the previous
// one the client would like to begin.
func (d *opGenerator) pause(i int) Span {
	d.pcg.Seed(d.plan.Seed, forWork<<48|uint64(d.client)<<32|uint64(i))
	mean := time.Second * time.Duration(d.plan.Work.Clients) / time.Duration(d.plan.Work.Rate)
	return Span(d.rng.Int64N(2*int64(mean) + 1))
}

// op returns the i-th operation of the client.
func (d *opGenerator) op(i int) (op Op, ok bool) {
	if s := d.plan.Work.Script; s != nil {
		if d.client < 0 || d.client >= len(s) || i >= len(s[d.client]) {
			return op, false
		}
		return s[d.client][i], true
	}
	if op.Pause = d.pause(i); d.program != nil {
		op.Do, op.Round = round, i
		return op, true
	}
	w, r := d.plan.Work, d.rng
	op.Key = keyName(d.client, r.IntN(w.Keys))
	if r.IntN(100) >= w.Writes {
		op.Do, op.Level = string(history.Get), replication.Leader
		n, cold, at := r.IntN(100), r.IntN(100), 1+r.IntN(d.plan.Nodes)
		switch {
		case n < w.Session:
			op.Level, op.Node = replication.Session, at
		case n < w.Session+w.Stale:
			op.Level, op.Node = replication.Stale, at
		case n < w.Session+w.Stale+w.Anywhere:
			op.Level, op.Node = reads.Linearizable, at
		case cold < w.Cold:
			op.Node = at
		}
		if op.Level == replication.Leader && r.IntN(100) < w.Odd {
			op.Do, op.Key = string(history.Scan), ""
		}
		return op, true
	}
	op.Do = string(history.Put)
	switch r.IntN(10) {
	case 0:
		op.Do = string(history.Delete)
	case 1:
		op.If = "absent"
	case 2, 3, 4:
		op.If = "now"
	}
	if op.Do == string(history.Put) {
		n := 0
		if w.Size > 0 {
			n = r.IntN(2 * w.Size)
		}
		op.Value = strconv.Itoa(d.client) + "-" + strconv.Itoa(i) + strings.Repeat(".", n) // unique in the run
		if r.IntN(100) < w.Odd {
			op.Value = ""
		}
	}
	return op, true
}
