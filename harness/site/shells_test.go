package site_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestAReplyStandsWithItsShell(t *testing.T) {
	page := convert(t, map[string]string{"docs/a.md": "```text\n1> get a\n<none>\n# Later.\n2> commit\nconflict\n3$ ls\nwal\n```\n"})("a.md")
	for _, want := range []string{`"shell1"><b>1&gt; get a</b>`, `"shell1">&lt;none&gt;`, `"remark"># Later.`, `"shell2">conflict`, `"shell3">wal`} {
		assert.Contains(t, page, want)
	}
}

func TestTheFirstShellKeepsItsLookWhenItIsAlone(t *testing.T) {
	page := convert(t, map[string]string{"docs/a.md": "```text\n1> get a\n```\n\n```text\n1$ ls\n```\n"})("a.md")
	assert.Contains(t, page, `"shell1"><b>1&gt; get a</b>`)
	assert.Contains(t, page, "```text\n1$ ls\n```")
}
