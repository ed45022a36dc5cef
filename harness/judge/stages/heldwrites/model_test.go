package heldwrites

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/judge/requests"
	"zeyrho/harness/rig/history"
)

func TestTheModelAcceptsOnlyWhatSomeOrderExplains(t *testing.T) {
	put := func(value string, o outcome) write {
		return write{Verb: requests.Put, Key: "k", Value: value, outcome: o}
	}
	txn := func(value string, o outcome) write {
		w := put(value, o)
		w.InTxn, w.Condition, w.Version, w.Other = true, requests.IfVersion, 7, value
		return w
	}
	numbered := func(number int, w write) write {
		w.InSession, w.Session, w.Number = true, "s", number
		return w
	}
	type values = map[string]string
	for name, c := range map[string]struct {
		writes  []write
		seen    values
		isRight bool
	}{
		"the rival comes first":       {[]write{txn("a", unchanged), put("b", changed)}, values{"k": "b"}, true},
		"an unknown write happens":    {[]write{put("a", unknown), put("b", changed)}, values{"k": "a"}, true},
		"an unknown write does not":   {[]write{txn("a", unknown)}, values{"k": "old"}, true},
		"a refused write happens":     {[]write{put("a", refused)}, values{"k": "a"}, false},
		"an acknowledged one is lost": {[]write{put("a", changed)}, values{"k": "old"}, false},
		"a conflict with nobody":      {[]write{txn("a", unchanged)}, values{"k": "old"}, false},
		"half a transaction":          {[]write{txn("a", unknown)}, values{"k": "a"}, false},
		"both conditions hold":        {[]write{txn("a", changed), txn("b", changed)}, values{"k": "b", "a": "a", "b": "b"}, false},
		"a session goes backwards":    {[]write{numbered(1, put("a", unknown)), numbered(2, put("b", changed))}, values{"k": "a"}, false},
	} {
		seen := state{}
		for key, value := range c.seen {
			seen[key] = history.Item{Value: value, Version: 7}
		}
		assert.Equal(t, c.isRight, state{"k": {Value: "old", Version: 7}}.canBecome(seen, c.writes), name)
	}
}
