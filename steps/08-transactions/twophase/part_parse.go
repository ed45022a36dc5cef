package twophase

import (
	"errors"
	"fmt"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/internal/strict"
	"zeyrho/steps/08-transactions/mvcc"
)

// Parse parses a part that a client has sent. Its errors wrap kv.ErrInvalid or mvcc.ErrTooLarge.
func Parse(b []byte) (Part, error) {
	const form = `part: it must look like {"id": "T7", "do": "prepare", "primary": "a", "txn": {"put": {"KEY": "VALUE"}}}, {"id": "T7", "do": "commit", "txn": {...}}, or {"id": "T7", "do": "commit"}, or "abort" or "forget"`

	var p Part
	err := strict.Unmarshal(b, &p, form)
	if errors.Is(err, mvcc.ErrTooLarge) {
		return p, fmt.Errorf("%w; the limit is %d keys and %d ranges", err, mvcc.MaxKeys, mvcc.MaxRanges)
	}
	if err != nil {
		return p, err
	}
	validID := p.ID != "" && len(noteKey(p.ID)) <= kv.MaxKey
	if !validID || !p.hasRightFields() {
		return p, fmt.Errorf("%w %s", kv.ErrInvalid, form)
	}

	share := p.Share()
	if p.Do == Hold {
		share.At = 1 // its ranges are not compared, so they need no read timestamp
	}
	return p, share.Check()
}

// hasRightFields reports whether p has the fields that its action needs, and no others.
func (p Part) hasRightFields() bool {
	hasShare := p.Txn != nil
	hasPrimary := p.Primary != ""
	switch p.Do {
	case Prepare:
		return hasShare && hasPrimary
	case Commit:
		return !hasPrimary
	case Hold:
		return hasShare && !hasPrimary && len(p.Txn.Put) == 0 && len(p.Txn.Delete) == 0
	case Abort, Forget, Release:
		return !hasShare && !hasPrimary
	default:
		return false
	}
}
