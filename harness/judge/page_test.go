package judge

import (
	"html"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/util/plain"
	"zeyrho/harness/util/testdir"
)

var (
	pageLine     = regexp.MustCompile(`Page: +(\S+)`)
	firstArticle = regexp.MustCompile(`(?s)<article id="(\w*)"[^>]*>(.*?)</article>`)
	markup       = regexp.MustCompile(`(?s)<ol class="ops">.*?</ol>|<[^>]*>`) // only the page lists the operations
)

// assertPageAgrees checks the page of a ✗: it leads with what the terminal has said, it has a lane for
// whoever takes part in h, and an arrow for each request of a narrative. It returns the words that the page leads with.
func assertPageAgrees(t *testing.T, said string, h history.History) (lead string) {
	t.Helper()
	named := pageLine.FindStringSubmatch(said)
	require.NotNil(t, named, "%s", said)
	page := testdir.Text(t, named[1])

	article := firstArticle.FindStringSubmatch(page)
	require.True(t, article != nil && article[1] == "verdict", "the page does not lead with the verdict")
	lead = html.UnescapeString(markup.ReplaceAllString(article[2], "\n"))
	require.NotEmpty(t, unwrapped(lead))
	for line := range strings.Lines(lead) {
		assert.Contains(t, unwrapped(plain.Printable(said)), unwrapped(line), "only the page says this")
	}

	lanes := regexp.MustCompile(`"nodes":\[[^\]]+\]`).FindString(page)
	assert.NotEmpty(t, lanes, "the timeline has no lanes")
	for _, e := range eventsOf(h, history.Start) {
		assert.Contains(t, lanes, `"`+e.Node+`"`)
	}
	requests := 0
	for _, e := range eventsOf(h, history.Message) {
		if e.Code == cause.Narrative {
			requests++
		}
	}
	assert.GreaterOrEqual(t, strings.Count(page, `<span class="arrow`), requests, "a request has no lanes")
	return unwrapped(lead)
}
