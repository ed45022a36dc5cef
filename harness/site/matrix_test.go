package site_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/matrix"
)

func TestTheMatrixShowsTenQuestionsAndFoldsTheRest(t *testing.T) {
	page := convert(t, map[string]string{"docs/a.md": "![The matrix](assets/matrix.svg)\n"})("a.md")
	shown, folded, ok := strings.Cut(page, "<details>")
	require.True(t, ok)
	assert.Equal(t, 10, strings.Count(shown, `<th scope="row">`))
	assert.Regexp(t, `acknowledged write still there\? <code>kill-restart</code></th><td class="planned"[^>]*>✗<span> fails</span>→04</td><td class="good">`, shown)
	assert.Regexp(t, `<code>write-skew</code></th>(<td>–</td>){8}<td[^>]*>✗<span> fails</span>→08\*</td></tr>`, folded, "a weaker variant is marked")
	for _, sc := range matrix.All() {
		assert.Equal(t, 1, strings.Count(page, "? <code>"+sc.Name+"</code>"), "%s has one row, with its question", sc.Name)
	}
}
