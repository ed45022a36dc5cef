package twophase

import (
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/mvcc"
)

// Each function here applies one request: p is the request, v the version of its entry, and n the
// group's note about its transaction. A request that brings a share faces three questions, whose
// functions are in answers.go:
//
//	repeat   Is there a note already? Then the note decides the answer.
//	stop     Is a key locked, or not served here? Then nothing happens for now.
//	vote     Is everything still as the transaction saw it? Then the answer is yes.

// prepare locks the keys of p, if everything is still as its transaction saw it.
func (m *Map) prepare(v kv.Version, p Part, n note) kv.Result {
	if n.state != unknown {
		return m.repeat(v, p, n)
	}
	if r, stopped := m.stop(v, *p.Txn); stopped {
		return r
	}
	return m.vote(v, p, conditionsOf(p), notePrepared(p))
}

// commitPrimary is the commit point. One entry writes the primary's share and notes that the whole
// transaction has happened.
func (m *Map) commitPrimary(v kv.Version, p Part, n note) kv.Result {
	if n.state != unknown {
		return m.repeat(v, p, n)
	}
	if r, stopped := m.stop(v, *p.Txn); stopped {
		return r
	}
	return m.vote(v, p, *p.Txn, noteOutcome(p, committed))
}

// commitPrepared writes what was prepared. It checks no conditions: the locks have kept them true.
func (m *Map) commitPrepared(v kv.Version, n note) kv.Result {
	switch n.state {
	case prepared:
		return m.ApplyTxn(v, writesOf(n.part), noteEnd(n.part, committed))
	case aborted:
		return m.refuse(v, n)
	default:
		return m.alreadyDone(v)
	}
}

// abort makes sure that the transaction never commits in this group, unless it already has.
//
// It leaves a note even if the group has never heard of the transaction. A slow coordinator's commit
// may still be on its way to the primary, and must be refused when it arrives.
func (m *Map) abort(v kv.Version, p Part, n note) kv.Result {
	switch n.state {
	case unknown:
		return m.ApplyTxn(v, mvcc.Txn{}, noteOutcome(p, aborted))
	case prepared:
		return m.ApplyTxn(v, mvcc.Txn{}, noteEnd(n.part, aborted))
	case committed:
		return m.refuse(v, n)
	default:
		return m.alreadyDone(v)
	}
}

// forget drops the note about an outcome, if the coordinator numbers its requests. Otherwise only
// the note can stop a late copy, so it stays. A transaction without an outcome is aborted.
func (m *Map) forget(v kv.Version, p Part, n note) kv.Result {
	switch {
	case p.Numbered && n.state != prepared:
		return m.ApplyTxn(v, mvcc.Txn{}, kv.Delete(noteKey(p.ID)))
	case n.state == committed:
		return m.alreadyDone(v)
	default:
		return m.abort(v, p, n)
	}
}
