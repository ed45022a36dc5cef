package twophase

import (
	"slices"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/mvcc"
)

// Most is the approximate limit on how many transactions may be prepared in a group at a time.
var Most = 1000

// Prepared lists transactions that a group has prepared and not yet ended.
type Prepared []Request

// PreparedIn returns the transactions that are prepared in the tree t. If t is a *Map, it already keeps a list of
// them. For any other tree, PreparedIn has to scan all transaction records.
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

// InTheWay returns the prepared transactions whose locks conflict with t, or nil. It is slow, because it looks
// at every key of every transaction. A running node uses the faster Locks.Holders instead.
func (all Prepared) InTheWay(t mvcc.Txn) Prepared {
	var blocking Prepared
	for _, req := range all {
		if LocksOf(req).Block(t) {
			blocking = append(blocking, req)
		}
	}
	return blocking
}

// Write returns a dummy transaction that writes only the given key. Use it to ask whether a write of that key is
// blocked by a lock, or lies in a key range. It must not be applied.
func Write(key string) mvcc.Txn { return mvcc.Txn{Delete: []string{key}} }

// Covered returns a dummy read-only transaction that reads the key range of the given page. The page must come from
// a scan of r. If more pages follow, the key range ends at the page's last key.
//
// Use the result to ask whether those keys are locked, or whether they belong to a group.
func Covered(r kv.Range, page kv.Page) mvcc.Txn {
	covered := mvcc.Range{Prefix: r.Prefix, After: r.After}
	if page.More && len(page.Items) > 0 {
		covered.To = page.Items[len(page.Items)-1].Key
	}
	return mvcc.Txn{Ranges: []mvcc.Range{covered}}
}
