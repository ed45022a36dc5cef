// Package unasked answers: what if a transaction is prepared just after its server has looked?
//
// Before a server logs a commit, an abort or a forget by hand, it looks whether the transaction is
// prepared, and if so asks the primary. But a prepare may get into the log between the look and the
// entry. So a server that has asked nobody says so in the entry:
//
//	unasked 2pc abort 2:T7 0:
//
// If the transaction is prepared when that entry is applied, it is put off, and the server looks again.
package unasked

import "bytes"

const prefix = "unasked "

// Mark returns the entry for the record of a part about which no primary was asked.
func Mark(record []byte) []byte { return append([]byte(prefix), record...) }

// Cut is the reverse of Mark. It reports whether entry has the mark.
func Cut(entry []byte) (record []byte, marked bool) { return bytes.CutPrefix(entry, []byte(prefix)) }
