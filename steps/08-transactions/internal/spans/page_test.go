package spans_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/internal/spans"
)

func TestAPageSpeaksOnlyForTheKeysUpToItsLastIfThereAreMore(t *testing.T) {
	r := kv.Range{Prefix: "a", After: "ab"}
	items := []kv.Item{{Key: "ac"}}

	assert.Equal(t, spans.Span{"ab\x00", "ac\x00"}, spans.OfPage(r, kv.Page{Items: items, More: true}))
	assert.Equal(t, spans.Span{"ab\x00", "a\xff"}, spans.OfPage(r, kv.Page{Items: items}))
}
