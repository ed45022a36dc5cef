package spans

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/steps/01-map/kv"
)

func TestAPageSpeaksOnlyForTheKeysUpToItsLastIfThereAreMore(t *testing.T) {
	r := kv.Range{Prefix: "a", After: "ab"}
	items := []kv.Item{{Key: "ac"}}

	assert.Equal(t, Span{"ab\x00", "ac\x00"}, OfPage(r, kv.Page{Items: items, More: true}))
	assert.Equal(t, Span{"ab\x00", "a\xff"}, OfPage(r, kv.Page{Items: items}))
}
