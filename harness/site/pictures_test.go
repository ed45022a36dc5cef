package site_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestAWideWindowGetsAPicturesWideLayoutIfItHasOne(t *testing.T) {
	read := convert(t, map[string]string{
		"docs/deep/a.md":            "![Logs](../assets/logs.svg)\n\n![A ring](../assets/ring.svg)\n",
		"docs/assets/logs-wide.svg": "<svg/>",
	})
	assert.Equal(t, `<picture><source media="(min-width: 45em)" srcset="../assets/logs-wide.svg">`+
		"![Logs](../assets/logs.svg)</picture>\n\n![A ring](../assets/ring.svg)\n", read("deep/a.md"))
}
