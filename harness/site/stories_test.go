package site_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/lab/story/storyrun"
)

// convertStory returns the site's page for a transcript, as package storyrun words it.
func convertStory(t *testing.T, comment string, events ...storyrun.Event) string {
	return convert(t, map[string]string{"docs/a.md": comment + "\n```text\n" + storyrun.Text(events) + "```\n"})("a.md")
}

func TestEachLineOfAStoryNamesItsKind(t *testing.T) {
	page := convertStory(t, "<!-- story: 05 booking 2..4 -->",
		storyrun.Event{Kind: storyrun.Narration, Text: "Alice books."},
		storyrun.Event{Kind: storyrun.Move, Text: "put seat <Alice>"},
		storyrun.Event{Kind: storyrun.Detail, Text: "n1: log to 2\nn1 → n2: append"},
		storyrun.Event{Kind: storyrun.Answer, Client: "Alice", Text: "absent"},
		storyrun.Event{Kind: storyrun.Wrong, Client: "Alice", Text: "ok", Heard: "absent"},
	)
	for _, want := range []string{
		`"narration">Alice books.`, `"move">&gt; put seat &lt;Alice&gt;`, `"detail">  n1: log to 2`,
		`"message">  n1 → n2: append`, `"answer">  Alice hears absent`, `"harm">✗ Alice should have heard ok`,
	} {
		assert.Contains(t, page, want)
	}
	assert.NotContains(t, page, "Without the rule")
}

func TestARunWithoutItsRuleSaysSo(t *testing.T) {
	for _, comment := range []string{
		"<!-- story: 05 fencing without -->",
		"<!-- story: 05 no-op 8 without -->",
		"<!-- story: 05 fencing 4..6 without\nonly: /n1/ -->",
	} {
		assert.Contains(t, convertStory(t, comment, storyrun.Event{Kind: storyrun.Move, Text: "settle"}), "Without the rule", comment)
	}
}

func TestASentenceOfAStoryIsWholeAgain(t *testing.T) {
	long := strings.Repeat("and so on ", 20) + "to the end"
	page := convertStory(t, "<!-- story: 05 booking -->",
		storyrun.Event{Kind: storyrun.Narration, Text: long},
		storyrun.Event{Kind: storyrun.Answer, Client: "Bob", Text: long},
		storyrun.Event{Kind: storyrun.Detail, Text: "n1: leads"},
		storyrun.Event{Kind: storyrun.Failure, Text: long},
		storyrun.Event{Kind: storyrun.Narration, Text: "Later."},
	)
	for _, want := range []string{`"narration">` + long, `"answer">  Bob hears ` + long, `"detail">  n1: leads`, `"harm">✗ ` + long, `"narration">Later.`} {
		assert.Contains(t, page, want+"&#10;")
	}
}

func TestAListingLinksItsFileOnce(t *testing.T) {
	const listing = "<!-- code: steps/a.go -->\n```go\npackage a\n```\n\n"
	page := convert(t, map[string]string{
		"steps/a.go": "package a\n",
		"steps/b.go": "package a\n",
		"docs/a.md":  listing + "<sup>[below](../steps/a.go)</sup>\n\n" + listing + "<sup>[another](../steps/b.go)</sup>\n",
	})("a.md")
	assert.Equal(t, 2, strings.Count(page, `class="origin"`))
	assert.NotContains(t, page, "below")
	assert.Contains(t, page, "another")
}
