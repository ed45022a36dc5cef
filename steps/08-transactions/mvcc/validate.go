package mvcc

import (
	"fmt"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/internal/strict"
)

// Limits on a transaction. A node can do nothing else while it applies a transaction, so these limits keep that
// time short. In addition, a transaction's JSON is limited to kv.MaxValue bytes.
const (
	MaxKeys    = 1_000 // keys in If, Put and Delete
	MaxRanges  = 100   // entries in Ranges
	MaxScanned = 1_000 // keys in all those ranges together
)

// ErrTooLarge is wrapped when a transaction exceeds a limit.
var ErrTooLarge = strict.ErrTooLarge

// Check returns an error that wraps kv.ErrInvalid or ErrTooLarge if t is invalid or exceeds a limit.
func (t Txn) Check() error {
	for _, r := range t.Ranges {
		if r.Count < 0 || t.At == 0 {
			return fmt.Errorf(`%w transaction: a range needs a count, and "at", the read timestamp at which it was seen`, kv.ErrInvalid)
		}
	}

	writes := t.writes()
	if err := t.checkSize(writes); err != nil {
		return err
	}
	if err := checkWrites(writes); err != nil {
		return err
	}

	for key := range t.If {
		if err := kv.CheckKey(key); err != nil {
			return err
		}
	}
	return nil
}

// checkSize returns an error if t exceeds a limit. The parameter writes holds the puts and deletes of t.
func (t Txn) checkSize(writes []kv.Command) error {
	keys := len(t.If)
	for _, c := range writes {
		if _, counted := t.If[c.Key]; !counted {
			keys++
		}
	}

	scanned := 0
	for _, r := range t.Ranges {
		scanned += min(r.Count, MaxScanned+1) // cap each count, so that the sum cannot overflow
	}

	switch {
	case keys > MaxKeys:
		return fmt.Errorf("%w: it has %d keys; the limit is %d keys", ErrTooLarge, keys, MaxKeys)
	case len(t.Ranges) > MaxRanges:
		return fmt.Errorf("%w: it has %d ranges; the limit is %d ranges", ErrTooLarge, len(t.Ranges), MaxRanges)
	case scanned > MaxScanned:
		return fmt.Errorf("%w: its ranges have too many keys; the limit is %d keys in all", ErrTooLarge, MaxScanned)
	}
	return nil
}

// checkWrites returns an error if a command is invalid, or if two write the same key.
func checkWrites(writes []kv.Command) error {
	written := map[string]bool{}
	for _, c := range writes {
		if err := c.Check(); err != nil {
			return err
		}
		if written[c.Key] {
			return fmt.Errorf("%w transaction: it writes %.60q twice", kv.ErrInvalid, c.Key)
		}
		written[c.Key] = true
	}
	return nil
}
