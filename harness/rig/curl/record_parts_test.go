package curl

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/rig/history"
)

func TestATransactionAtTheShardMapHasItsRealOutcome(t *testing.T) {
	rec := history.NewRecorder(history.Header{})
	log := NewLog(rec)
	q := Request{Method: "POST", Path: "/txn", Header: "Idempotency-Key: s/1", Body: `{"if":{"zoe":7},"put":{"ann":"1"}}`}
	log.begin(q, Recipient{IsShardMap: true})(noReply)
	log.begin(q, Recipient{IsShardMap: true})(reply(200, "", `{"version":3}`))
	assert.Empty(t, log.LastWrites(), "no group knows that session")
	log.begin(q, Recipient{Group: "a"})(reply(412, "", ""))

	ops := rec.History().Ops
	require.Len(t, ops, 2)
	assert.Equal(t, "txn ok done 0", summary(ops[0]))
	assert.True(t, ops[0].AcrossGroups)
	assert.Equal(t, []history.Item{{Key: "zoe", Version: 7}}, ops[0].Conditions)
}

func TestTheShardMapsOwnKeysStayOutOfTheHistory(t *testing.T) {
	rec := history.NewRecorder(history.Header{})
	NewLog(rec).begin(Request{Method: "PUT", Path: "/kv/filler"}, Recipient{IsShardMap: true})(reply(204, `"1"`, ""))
	assert.Empty(t, rec.History().Ops)
}

func TestThePartsOfATransactionAreOneOperation(t *testing.T) {
	type message struct {
		group, do string
		status    int
	}
	for _, c := range []struct {
		messages []message
		want     history.Outcome
	}{
		{[]message{{"a", "commit", 503}, {"a", "commit", 200}, {"b", "commit", 200}, {"a", "commit", 200}}, history.OK},
		{[]message{{"a", "commit", 500}, {"a", "abort", 409}}, history.OK},
		{[]message{{"a", "commit", 500}, {"a", "abort", 200}, {"a", "commit", 409}}, history.Fail},
		{[]message{{"a", "commit", 423}, {"b", "abort", 200}}, history.Fail},
		{[]message{{"a", "commit", 500}, {"a", "commit", 503}}, history.Unknown},
	} {
		rec := history.NewRecorder(history.Header{})
		log := NewLog(rec)
		for _, m := range append([]message{{"b", "prepare", 200}}, c.messages...) {
			body := fmt.Sprintf(`{"Do":%q,"ID":"T","Txn":{"put":{%q:"1"}}}`, m.do, m.group)
			end := log.begin(Request{Method: "POST", Path: partPath, Body: body}, Recipient{Group: m.group})
			end(reply(200, "", fmt.Sprintf(`{"Status":%d}`, m.status)))
		}
		h := rec.History()
		require.NoError(t, history.Validate(h))
		require.Len(t, h.Ops, 1, c.messages)
		assert.Equal(t, c.want, h.Ops[0].Outcome, c.messages)
		assert.Equal(t, []history.Item{{Key: "a", Value: "1"}, {Key: "b", Value: "1"}}, h.Ops[0].Writes)
	}
}
