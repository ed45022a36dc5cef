package main

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestAPageShowsWhatItsReaderHas(t *testing.T) {
	for _, c := range []struct {
		from, page string
		want       look
	}{
		{"03", "04", built},
		{"04", "04", lit},
		{"05", "04", later},
		{"members", "08", later},
		{"08", "shards", built},
		{"members", "shards", later},
		{"shards", "members", later},
		{"shards", finished, built},
	} {
		assert.Equal(t, c.want, lookOf(c.from, c.page), c)
	}
}

func TestEveryPageLightsSomething(t *testing.T) {
	for _, page := range pages {
		assert.Contains(t, drawStore(page), ">new</text>", page)
	}
	assert.NotContains(t, drawStore(finished), `<g class="lit">`)
	assert.NotContains(t, drawStore(finished), `<g class="later">`)
}
