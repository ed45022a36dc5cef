package main

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/judge/requests"
	"zeyrho/harness/judge/wasmsim"
	"zeyrho/harness/rig/history"
)

// formKey matches the key of a write that stands for a form, and the number of its client.
var formKey = regexp.MustCompile(`^form-(\d)-\d+`)

// formOf returns the form of a read, or of a write to such a key.
func formOf(op history.Op) (f requests.Form, known bool) {
	f.Verb = requests.Verb(op.Kind)
	switch op.Kind {
	case history.Get:
		return f, true
	case history.Scan:
		return requests.Form{Verb: requests.List}, true
	case history.Txn:
		f.InTxn, f.Verb, op.Key = true, requests.Check, op.Writes[0].Key
		for _, w := range op.Writes {
			if w.Deleted {
				f.Verb = requests.Delete
			} else if !strings.HasSuffix(w.Key, "-other") {
				f.Verb = requests.Put
			}
		}
		if len(op.Conditions) > 0 {
			op.If = &op.Conditions[0].Version
		}
	}

	if op.If != nil {
		f.Condition = requests.IfVersion
		if *op.If == 0 {
			f.Condition = requests.IfAbsent
		}
	}
	const sessionless = "1"
	client := formKey.FindStringSubmatch(op.Key)
	f.InSession = client != nil && client[1] != sessionless
	return f, client != nil
}

func TestTheFirstSeedSendsEveryFormOfRequest(t *testing.T) {
	t.Parallel()
	job := func(int) wasmsim.Job { return wasmsim.Job{Stage: wasmsim.LastStage, Seed: 1, WithHistory: true} }
	var done []requests.Form
	require.NoError(t, copyStage(t, wasmsim.LastStage).pool(t, 1).RunEach(t.Context(), 1, job, func(r wasmsim.Result) bool {
		assert.Empty(t, r.Findings)
		for _, op := range r.History.Ops {
			if f, known := formOf(op); known && op.Status == history.Done {
				done = append(done, f)
			}
		}
		return true
	}))
	assert.Subset(t, done, requests.All(requests.Features{Sessions: true, Txns: true}))
}
