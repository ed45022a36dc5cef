package curl

import (
	"errors"
	"fmt"
	"net/http"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/rig/history"
)

func reply(status int, etag, body string) Reply {
	return Reply{Response: &http.Response{StatusCode: status, Header: http.Header{"Etag": {etag}}}, Text: body}
}

var noReply = Reply{Err: errors.New("no answer")}

func summary(op history.Op) string {
	return fmt.Sprint(op.Kind, " ", op.Outcome, " ", op.Status, " ", op.Version)
}

func TestAnAnswerMeansTheSameInEveryTest(t *testing.T) {
	get, put := Request{Method: "GET", Path: "/kv/k"}, Request{Method: "PUT", Path: "/kv/k", Body: "v"}
	putIf := Request{Method: "PUT", Path: "/kv/k", Header: `If-Match: "3"`}
	deleteIf := Request{Method: "DELETE", Path: "/kv/k", Header: `If-Match: "3"`}
	txn := Request{Method: "POST", Path: "/txn", Body: `{"put":{"a":"1"}}`}
	for _, c := range []struct {
		q    Request
		a    Reply
		want string
	}{
		{get, reply(200, `"7"`, "v"), "get ok done 7"},
		{get, reply(200, "", `{"version":7}`), "get unknown  0"},
		{get, reply(404, "", ""), "get ok absent 0"},
		{put, reply(204, `"7"`, ""), "put ok done 7"},
		{put, reply(204, "", ""), "put unknown  0"},
		{put, reply(503, "", ""), "put fail  0"},
		{put, reply(503, "", `{"code":"in-progress"}`), "put unknown  0"},
		{put, reply(503, "", `{"code":"overloaded"}`), "put fail  0"},
		{put, reply(421, "", ""), "put fail  0"},
		{put, reply(412, "", ""), "put fail  0"},
		{put, reply(500, "", ""), "put unknown  0"},
		{put, noReply, "put unknown  0"},
		{putIf, reply(412, `"4"`, ""), "put ok conflict 4"},
		{deleteIf, reply(404, "", ""), "delete ok conflict 0"},
		{txn, reply(200, "", `{"version":9}`), "txn ok done 9"},
		{txn, reply(412, "", ""), "txn ok conflict 0"},
		{Ping(), reply(200, "", `{"items":[],"more":false}`), "scan ok done 0"},
		{Ping(), reply(200, "", `nonsense`), "scan unknown  0"},
	} {
		rec := history.NewRecorder(history.Header{})
		NewLog(rec).begin(c.q, Recipient{})(c.a)
		h := rec.History()
		require.NoError(t, history.Validate(h))
		assert.Equal(t, c.want, summary(h.Ops[0]), "%s ⇒ %s", c.q, c.a)
	}
}

func TestAKeyIsRecordedAsItsClientMeantIt(t *testing.T) {
	const key = "a+b 100%25\n?ü"
	op, ok := operationOf(Request{Method: "GET", Path: KeyPath(key)})
	require.True(t, ok)
	assert.Equal(t, key, op.Key)
	_, ok = operationOf(Request{Method: "POST", Path: "/sessions"})
	assert.False(t, ok)
}

func TestTheCopiesOfASessionsWriteAreOneOperation(t *testing.T) {
	rec := history.NewRecorder(history.Header{})
	log := NewLog(rec)
	send := func(number int, a Reply) {
		log.begin(Request{Method: "PUT", Path: "/kv/k", Header: fmt.Sprint("Idempotency-Key: s/", number)}, Recipient{})(a)
	}
	outcomes := func() (all []string) {
		for _, op := range rec.History().Ops {
			all = append(all, summary(op))
		}
		return all
	}

	send(1, reply(503, "", ""))
	send(1, noReply)
	send(1, reply(503, "", "")) // the copy before it may still happen
	assert.Equal(t, []string{"put fail  0", "put unknown  0"}, outcomes())
	assert.Empty(t, log.LastWrites())

	send(1, reply(204, `"7"`, ""))
	send(1, reply(204, `"7"`, ""))
	assert.Equal(t, []string{"put fail  0", "put ok done 7"}, outcomes())
	require.Len(t, log.LastWrites(), 1)
	assert.EqualValues(t, 7, log.LastWrites()[0].Reply.Version())

	send(2, noReply)
	assert.Empty(t, log.LastWrites(), "a retry of write 1 may get 409 by now")
	assert.NoError(t, history.Validate(rec.History()))
}
