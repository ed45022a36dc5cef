// Package promise forwards to package twophase, for programs that import it under this name.
//
// Deprecated: Import twophase.
package promise

import (
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/06-catchup/tree"
	"zeyrho/steps/08-transactions/mvcc"
	"zeyrho/steps/08-transactions/twophase"
)

// Do is twophase.Do.
//
// Deprecated: Use twophase.Do.
type Do = twophase.Do

// Map is twophase.Map.
//
// Deprecated: Use twophase.Map.
type Map = twophase.Map

// Part is twophase.Part.
//
// Deprecated: Use twophase.Part.
type Part = twophase.Part

// Promises is twophase.Prepared.
//
// Deprecated: Use twophase.Prepared.
type Promises = twophase.Prepared

// Tree is twophase.Tree.
//
// Deprecated: Use twophase.Tree.
type Tree = twophase.Tree

// The older words for the requests. A server still accepts them.
//
// Deprecated: Use the requests of package twophase.
const (
	Promise Do = "promise" // twophase.Prepare
	Decide  Do = "decide"  // twophase.Commit at the primary
	Keep    Do = "keep"    // twophase.Commit at another participant
	Cancel  Do = "cancel"  // twophase.Abort
	Forget  Do = "forget"  // twophase.Forget
)

// Most is twophase.Most.
//
// Deprecated: Use twophase.Most.
const Most = twophase.Most

// Over calls twophase.Over.
//
// Deprecated: Use twophase.Over.
func Over(t *tree.Map) *Map { return twophase.Over(t) }

// In calls twophase.In.
//
// Deprecated: Use twophase.In.
func In(t Tree) Promises { return twophase.In(t) }

// Read calls twophase.Read.
//
// Deprecated: Use twophase.Read.
func Read(b []byte) (Part, error) { return twophase.Read(b) }

// Record calls twophase.Record.
//
// Deprecated: Use twophase.Record.
func Record(text []byte) []byte { return twophase.Record(text) }

// Scan calls twophase.Scan.
//
// Deprecated: Use twophase.Scan.
func Scan(t Tree, r kv.Range) kv.Page { return twophase.Scan(t, r) }

// WasPutOff calls twophase.WasPutOff.
//
// Deprecated: Use twophase.WasPutOff.
func WasPutOff(r kv.Result) bool { return twophase.WasPutOff(r) }

// Write calls twophase.Write.
//
// Deprecated: Use twophase.Write.
func Write(key string) mvcc.Txn { return twophase.Write(key) }
