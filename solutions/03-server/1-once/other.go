//go:build solution

package session

import (
	"cmp"

	"zeyrho/steps/01-map/kv"
)

func (t *Table) Answer(id Identity) (r kv.Result, fresh bool, err error) {
	last := t.slots[id.Session]
	if last == nil {
		return r, false, ErrForgotten
	}
	switch cmp.Compare(id.Number, last.number) {
	case +1:
		return r, true, nil
	case -1:
		return r, false, ErrSuperseded
	}
	switch {
	case id.Sum != last.sum && min(id.Sum, last.sum) > 0:
		return r, false, ErrReused
	case last.result.Status == 0:
		err = errNoAnswer
	}
	return last.result, false, err
}

func (t *Table) Record(id Identity, r kv.Result) {
	if _, fresh, _ := t.Answer(id); fresh {
		s := t.slots[id.Session]
		s.number, s.sum, s.result = id.Number, id.Sum, r
		t.markUsed(s)
	}
}
