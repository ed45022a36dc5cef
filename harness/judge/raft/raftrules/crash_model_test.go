package raftrules

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/judge/requests"
)

func TestAnUnansweredWriteHappensWhollyOrNotAtAll(t *testing.T) {
	before := &model{items: items{"a": {"1", 1}, "b": {"2", 2}}, version: 2}
	for _, form := range requests.Writes(requests.Features{Sessions: true, Txns: true}) {
		q := before.items.requestThatSucceeds(form, 1)
		complaintAbout := func(got items) string {
			_, complaint, _ := before.explain(got, &q)
			return complaint
		}
		after := before.after(q, 7).items
		assert.NotEqual(t, before.items, after, form)
		assert.Empty(t, complaintAbout(before.items), form)
		assert.Empty(t, complaintAbout(after), form)

		if form.InTxn && form.Verb != requests.Check {
			delete(after, q.Other)
			assert.Contains(t, complaintAbout(after), "only a part of the transaction", form)
		}
		delete(after, "b")
		assert.Contains(t, complaintAbout(after), `acknowledged: the key "b" is absent`, form)
	}
}
