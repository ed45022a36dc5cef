package twophase

import (
	"errors"
	"fmt"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/internal/strict"
	"zeyrho/steps/08-transactions/mvcc"
)

// Parse parses a request that a client has sent. Its errors wrap kv.ErrInvalid or mvcc.ErrTooLarge.
func Parse(b []byte) (Request, error) {
	const form = `part: it must look like {"id": "T7", "do": "prepare", "primary": "a", "txn": {"put": {"KEY": "VALUE"}}}, {"id": "T7", "do": "commit", "txn": {...}}, or {"id": "T7", "do": "commit"}, or "abort" or "forget"`

	var req Request
	err := strict.Unmarshal(b, &req, form)
	if errors.Is(err, mvcc.ErrTooLarge) {
		return req, fmt.Errorf("%w; the limit is %d keys and %d ranges", err, mvcc.MaxKeys, mvcc.MaxRanges)
	}
	if err != nil {
		return req, err
	}
	validID := req.ID != "" && len(recordKey(req.ID)) <= kv.MaxKey
	if !validID || !req.hasRightFields() {
		return req, fmt.Errorf("%w %s", kv.ErrInvalid, form)
	}

	share := req.Share()
	if req.Do == Hold {
		share.At = 1 // Check requires a read timestamp if there are ranges. A hold (a read lock) only locks its ranges and needs none, so supply a dummy
	}
	return req, share.Check()
}

// hasRightFields reports whether req has the fields that its action needs, and no others.
func (req Request) hasRightFields() bool {
	hasShare := req.Txn != nil
	hasPrimary := req.Primary != ""
	switch req.Do {
	case Prepare:
		return hasShare && hasPrimary
	case Commit:
		return !hasPrimary
	case Hold:
		return hasShare && !hasPrimary && len(req.Txn.Put) == 0 && len(req.Txn.Delete) == 0
	case Abort, Forget, Release:
		return !hasShare && !hasPrimary
	default:
		return false
	}
}
