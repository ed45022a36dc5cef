package requests

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/rig/curl"
)

func TestEveryFormHasItsOwnNameAndRequest(t *testing.T) {
	names, sent := map[string]bool{}, map[curl.Request]bool{}
	forms := All(Features{Sessions: true, Txns: true})
	for _, f := range forms {
		names[f.String()] = true
		sent[Request{Form: f, Key: "k", Value: "v", Version: 7, Other: "o", Session: "s", Number: 1}.HTTP()] = true
	}
	assert.Len(t, names, len(forms))
	assert.Len(t, sent, len(forms))
}

func TestAStoreIsAskedOnlyWhatItOffers(t *testing.T) {
	for _, f := range All(Features{Sessions: true}) {
		assert.False(t, f.InTxn, f)
	}
	for _, f := range All(Features{Txns: true}) {
		assert.False(t, f.InSession, f)
	}
}

func TestACheckedKeyIsNotWritten(t *testing.T) {
	q := Request{Verb: Check, Condition: IfAbsent, InTxn: true, Key: "k", Other: "o", Value: "v"}
	assert.JSONEq(t, `{"if":{"k":0},"put":{"o":"v"}}`, q.HTTP().Body)
}
