package site_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestAFoldThatGivesSomethingAwayIsMarked(t *testing.T) {
	for _, c := range []struct{ page, summary, class string }{
		{"a.md", "Solution: write yours first", "spoiler"},
		{"a.md", "Answer", "spoiler"},
		{"challenges.md", "Which replies count?", "spoiler"},
		{"challenges.md", "In another language", "translation"},
		{"a.md", "Deeper: why Answer is late", "aside"},
	} {
		summary := "<summary>" + c.summary + "</summary>"
		for _, opening := range []string{"<details>", `<details markdown="1">`, "<details markdown=\"1\">\n"} {
			page := convert(t, map[string]string{"docs/" + c.page: opening + summary})(c.page)
			assert.Equal(t, `<details class="`+c.class+`" markdown="1">`+"\n"+summary, page)
		}
	}
}
