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

func TestAShareClipsAPageOnlyWhereItsSplitPointsFallInside(t *testing.T) {
	keys := spans.Span{"c", "m"}
	assert.Equal(t, keys, keys.Clip("a", "z"))
	assert.Equal(t, keys, keys.Clip("c", "m"))
	assert.Equal(t, spans.Span{"d", "k"}, keys.Clip("d", "k"))
	assert.Equal(t, spans.Span{"d", "m"}, keys.Clip("d", ""))
}

func TestAShareWithoutAnEndHoldsEvenAPrefixAfterAllKeys(t *testing.T) {
	keys := spans.OfPage(kv.Range{Prefix: "\xff"}, kv.Page{})
	assert.Equal(t, keys, keys.Clip("m", ""))
}
