package site

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestABoxForARuleTakesThePlaceOfAllItsWrongRules(t *testing.T) {
	const still = "When?\n\n`vote if true`\n\n<details>Bob books.</details>\n"
	page := embedPuzzles("07-failover.md", "<!-- puzzle: vote-rule -->\n"+still+"<!-- /puzzle -->\nThe rule.\n<!-- /puzzle -->\n")
	assert.Contains(t, page, "<div data-rule=\"vote-rule\" markdown=\"1\">\n\n"+still+"\n</div>\n\nThe rule.")
	assert.NotContains(t, page, "data-puzzle")
	assert.Contains(t, page, "assets/board.js")
}
