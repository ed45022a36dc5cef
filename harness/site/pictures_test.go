package site_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/util/testdir"
)

func TestAWideWindowGetsAPicturesWideLayoutIfItHasOne(t *testing.T) {
	read := convert(t, map[string]string{
		"docs/deep/a.md":            "![Logs](../assets/logs.svg)\n\n![A ring](../assets/ring.svg)\n",
		"docs/assets/logs-wide.svg": "<svg/>",
	})
	assert.Equal(t, `<picture><source media="(min-width: 45em)" srcset="../assets/logs-wide.svg">`+
		"![Logs](../assets/logs.svg)</picture>\n\n![A ring](../assets/ring.svg)\n", read("deep/a.md"))
}

func TestThePictureOfAHistoryWithoutDotsIsHandedToTheScript(t *testing.T) {
	read := convert(t, map[string]string{
		"docs/a.md":              "![Open](assets/open.svg)\n\n![Solved](assets/solved.svg)\n",
		"docs/assets/open.svg":   testdir.Text(t, "../../docs/assets/02-history-1.svg"),
		"docs/assets/solved.svg": testdir.Text(t, "../../docs/assets/02-history-1-solved.svg"),
	})
	assert.Regexp(t, `^\n<div class="dots" data-history="\{&#34;bars&#34;[^"]*" markdown="1">\s+!\[Open\]\S+\s+</div>\s+!\[Solved\]\S+\n$`, read("a.md"))
}
