package cli_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/cli"
	"zeyrho/harness/judge/course"
	"zeyrho/harness/util/testdir"
)

// protocol returns what the verb protocol prints.
func protocol(t *testing.T, args ...string) string {
	files := fstest.MapFS{}
	for _, name := range []string{"protocol.md", "your-own-store.md"} {
		page := testdir.Text(t, "../../docs/"+name)
		files["bundle/"+name] = &fstest.MapFile{Data: []byte(page)}
	}
	return printed(t, cli.Download{Files: files}, append([]string{"protocol"}, args...)...)
}

// printed returns what a verb of the download prints. It must succeed.
func printed(t *testing.T, download cli.Download, args ...string) string {
	out, err := os.Create(filepath.Join(t.TempDir(), "stdout"))
	require.NoError(t, err)
	defer out.Close()
	stdout := os.Stdout
	os.Stdout = out
	status := download.Run(args)
	os.Stdout = stdout
	require.Zero(t, status)

	return testdir.Text(t, out.Name())
}

func TestTheProtocolIsPrintedForOneStage(t *testing.T) {
	for stage, sections := range map[string]int{"1": 3, "2": 2, "3": 1, "4": 4, "05": 2, "6": 2, "7": 3, "8": 1} {
		assert.Equal(t, sections, strings.Count("\n"+protocol(t, stage), "\n##"), "stage %s: was a heading renamed?", stage)
	}
	assert.Contains(t, protocol(t, "5"), "AppendEntries")
	assert.NotContains(t, protocol(t, "1"), "AppendEntries")
}

func TestTheProtocolIsPrintedForEachPart(t *testing.T) {
	for _, name := range course.Parts() {
		said := protocol(t, name)
		assert.Regexp(t, `(?i)^## `+name+`\n`, said, "the page needs a section with the part's name")
		assert.Equal(t, 1, strings.Count("\n"+said, "\n##"), name)
	}
	for _, word := range []string{"GROUP", "ROUTES", "/rpc/Step", "/rpc/Move"} {
		assert.Contains(t, protocol(t, course.Shards), word)
	}
}

func TestTheProtocolIsPrintedWithoutHTML(t *testing.T) {
	said := protocol(t)
	assert.Contains(t, said, "\n### Transactions\n")
	assert.Contains(t, said, "\n## Power failures\n", "the judge's page follows")
	assert.Contains(t, said, "\n### If your program starts other processes, or prints something\n", "a fold becomes a section")
	assert.NotRegexp(t, `</?(details|summary|a)\b|<!--|Next:`, said)
}

func TestProblemsTakeTheVariablesOfMake(t *testing.T) {
	sheet := printed(t, cli.Download{}, "problems-two-phase-commit", "SEED=alice")
	assert.Regexp(t, "^Chapter: two-phase-commit\nSeed: alice\n", sheet)
	assert.Contains(t, printed(t, cli.Download{}, "mark", "SHEET=../lab/problems/testdata/7.txt"), "3 of 3 right")
}
