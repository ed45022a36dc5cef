package twophase

import (
	"slices"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/mvcc"
)

// Most is roughly how many transactions may be prepared in a group at a time.
const Most = 1000

// Prepared lists transactions that a group has prepared and not yet ended.
type Prepared []Request

// PreparedIn returns the transactions that are prepared in a tree. Unless t is a *Map, it reads every record.
func PreparedIn(t Tree) Prepared {
	if m := MapOf(t); m != nil {
		return m.Open
	}

	var all Prepared
	for it := range recordsIn(t) {
		if parseRecord(it).state == prepared {
			all = append(all, decodePrepared(it.Value))
		}
	}
	return all
}

// Has reports whether the transaction with that ID is in the list.
func (all Prepared) Has(id string) bool {
	return slices.ContainsFunc(all, func(req Request) bool { return req.ID == id })
}

// InTheWay returns the transactions that t has to wait for, or nil. It looks at every key of every
// transaction, so a node asks its Locks instead.
func (all Prepared) InTheWay(t mvcc.Txn) Prepared {
	var blocking Prepared
	for _, req := range all {
		if LocksOf(req).Block(t) {
			blocking = append(blocking, req)
		}
	}
	return blocking
}

// Write returns a transaction that needs what a plain write of key needs.
func Write(key string) mvcc.Txn { return mvcc.Txn{Delete: []string{key}} }

// Covered returns a transaction that needs what a scan of r needed to find page. If there is more,
// that is only the keys up to the last on the page.
func Covered(r kv.Range, page kv.Page) mvcc.Txn {
	covered := mvcc.Range{Prefix: r.Prefix, After: r.After}
	if page.More && len(page.Items) > 0 {
		covered.To = page.Items[len(page.Items)-1].Key
	}
	return mvcc.Txn{Ranges: []mvcc.Range{covered}}
}
