package txn

import "zeyrho/steps/08-transactions/mvcc"

// Conflict is mvcc.Conflict.
//
// Deprecated: Use mvcc.Conflict.
type Conflict = mvcc.Conflict
