//go:build solution

package twophase

import (
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/mvcc"
)

func (m *Map) prepare(v kv.Version, p Part, n note) kv.Result {
	return m.beFirst(v, p, n, conditionsOf(p), notePrepared(p))
}

func (m *Map) commitPrimary(v kv.Version, p Part, n note) kv.Result {
	return m.beFirst(v, p, n, *p.Txn, noteOutcome(p, committed))
}

// beFirst carries out t and the command yes, unless there is a note already.
func (m *Map) beFirst(v kv.Version, p Part, n note, t mvcc.Txn, yes kv.Command) kv.Result {
	if n.state != unknown {
		return m.repeat(v, p, n)
	}
	if r, stopped := m.stop(v, *p.Txn); stopped {
		return r
	}
	return m.vote(v, p, t, yes)
}

func (m *Map) commitPrepared(v kv.Version, n note) kv.Result {
	if n.state == prepared {
		return m.ApplyTxn(v, writesOf(n.part), noteEnd(n.part, committed))
	}
	return m.confirm(v, n, aborted)
}

func (m *Map) abort(v kv.Version, p Part, n note) kv.Result {
	if n.state == prepared {
		return m.ApplyTxn(v, mvcc.Txn{}, noteEnd(n.part, aborted))
	}
	if n.state == unknown {
		return m.ApplyTxn(v, mvcc.Txn{}, noteOutcome(p, aborted))
	}
	return m.confirm(v, n, committed)
}

// confirm changes nothing, and says yes unless the transaction has had the opposite outcome.
func (m *Map) confirm(v kv.Version, n note, opposite state) kv.Result {
	if n.state == opposite {
		return m.refuse(v, n)
	}
	return m.alreadyDone(v)
}
