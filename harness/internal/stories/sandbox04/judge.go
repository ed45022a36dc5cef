package main

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"

	"zeyrho/harness/check"
	"zeyrho/harness/history"
	"zeyrho/steps/01-map/kv"
)

// call is a client's request and, once answered is set, its answer.
type call struct {
	client, request, answer string
	op                      history.Op // the judge adds the times and the outcome
	answered                atomic.Bool
}

func (c *call) get(s kv.Store) {
	it, err := s.Get(context.Background(), c.op.Key)
	c.op.Value = string(it.Value)
	if it.Exists() {
		c.hear(fmt.Sprintf("%q", it.Value), history.Done, it.Version, err)
	} else {
		c.hear("not found", history.Absent, 0, err)
	}
}

func (c *call) put(s kv.Store, value string, ifAbsent bool) {
	c.op.Value = value
	command := kv.Put(c.op.Key, []byte(value))
	if ifAbsent {
		c.op.If, command = new(uint64(0)), command.IfAbsent()
	}
	r, err := s.Do(context.Background(), command)
	switch r.Status {
	case kv.Done:
		c.hear("ok", history.Done, r.Version, err)
	case kv.Conflict:
		c.hear("conflict", history.Conflict, r.Version, err)
	default:
		c.hear("an empty answer", "", 0, err)
	}
}

func (c *call) hear(answer string, status history.Status, version kv.Version, err error) {
	if err != nil {
		answer, status = "error: "+err.Error(), ""
	}
	c.answer, c.op.Status, c.op.Version = answer, status, uint64(version)
	c.answered.Store(true)
}

// judge finds the answers that are not linearizable. Only calls whose outcome is OK bind the store.
type judge struct {
	now    int64
	calls  map[string][]*call // by key, in the order of their requests
	starts []kv.Version       // the log's last version at each start
}

func (j *judge) begin(c *call) {
	j.now++
	c.op.ID, c.op.Call, c.op.Outcome = len(j.calls[c.op.Key]), j.now, history.Unknown
	j.calls[c.op.Key] = append(j.calls[c.op.Key], c)
}

// end records the answer to c. If that cannot be true, it returns the end of a sentence that says why.
func (j *judge) end(c *call) (although string) {
	if c.op.Status == "" { // an error
		return ""
	}
	j.now++
	c.op.Return, c.op.Outcome, c.op.Version = j.now, history.OK, j.unique(c.op.Version)
	finding := j.check(c.op.Key)
	if finding.Verdict != check.Violation {
		return ""
	}
	// The latest answer that the checker names is the clearest witness, or else the latest of all.
	for _, other := range slices.Backward(j.calls[c.op.Key]) {
		named := len(finding.Ops) < 2 || slices.Contains(finding.Ops, other.op.ID)
		if named && other != c && other.op.Outcome == history.OK {
			return fmt.Sprintf("although %s heard %s for “%s”", other.client, other.answer, other.request)
		}
	}
	return "which no request explains"
}

// forgive releases the store from the answers that c contradicts, so that they are held against it only once.
func (j *judge) forgive(c *call) {
	for _, other := range j.calls[c.op.Key] {
		if other != c {
			other.op.Outcome = history.Unknown
		}
	}
	if j.check(c.op.Key).Verdict == check.Violation {
		c.op.Outcome = history.Unknown
	}
}

// unique tells a version from the same one before a restart. A store that has lost entries gives their
// versions again, but the sandbox shows none, so that alone must not count as harm.
func (j *judge) unique(version uint64) uint64 {
	for life, last := range slices.Backward(j.starts) {
		if uint64(last) < version {
			return uint64(life)<<32 + version
		}
	}
	return version
}

func (j *judge) check(key string) check.Finding {
	var h history.History
	for _, c := range j.calls[key] {
		op := c.op
		if op.Outcome == history.Unknown {
			op.Status, op.Version = "", 0
		}
		h.Ops = append(h.Ops, op)
	}
	return check.Linearizable(patience / 2)(&h)
}
