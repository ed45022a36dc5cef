package readme_test

import (
	"flag"
	"fmt"
	"hash/crc32"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

var typeThem = flag.Bool("type", false, "type the commands of the README and the chapters in a fresh clone")

var (
	shBlock   = regexp.MustCompile("(?ms)^```sh\n(.*?)^```$")
	textBlock = regexp.MustCompile("(?ms)^```text\n(.*?)^```$")
	// deletedLine matches a line that a diff removes.
	deletedLine = regexp.MustCompile(`(?m)^-(\t.*\n)`)
	// typedLine matches a line of a transcript that the reader types.
	typedLine = regexp.MustCompile(`(?m)^> .*\n`)
	// setting matches the variables that would change what make does. A newcomer has none of them.
	setting = regexp.MustCompile(`^(MAKE\w+|MINE|FROM|RUN|ONLY|MAP|SEEDS?|GROUP|SLOW|FULL)=`)
	// asTyped fills in the repository's address. It leaves out make test, which is the first job of .ci/run.
	asTyped = strings.NewReplacer("ADDRESS", `"$REPOSITORY"`, "make test\n", "")
)

// block says where a block of the README is typed, and how it must end.
type block struct {
	name    string
	dir     string
	status  int
	verdict string // a regular expression
}

// repository returns the root of the repository, or skips a test that was not asked for.
func repository(t *testing.T) string {
	if !*typeThem {
		t.Skip("clones and builds the repository: -type, as in the job readme")
	}
	root, err := filepath.Abs("../../..")
	require.NoError(t, err)
	return root
}

func TestEveryBlockReachesItsVerdict(t *testing.T) {
	root := repository(t)
	home := emptyHome(t, root)
	readme := succeed(t, root, "git show HEAD:README.md")
	outputs := textBlock.FindAllStringSubmatch(readme, -1)
	require.Len(t, outputs, 2, "the README quotes make step-4, and the sandbox after it breaks the step")
	clone := filepath.Join(home, "zeyrho")
	blocks := []block{
		{"step 04 answers and turns a cell green", home, 0, `ok, version 3` + quotedLines(outputs[0][1])},
		{"a new store is red", clone, 2, `✗ hello`},
	}

	found := shBlock.FindAllStringSubmatch(readme, -1)
	require.Len(t, found, len(blocks), "each sh block of the committed README needs a row in this test")
	t.Setenv("REPOSITORY", root)
	for i, b := range blocks {
		commands := asTyped.Replace(found[i][1])
		t.Run(b.name, func(t *testing.T) {
			said, status := typeIn(t, b.dir, commands, newcomer(t))
			assert.Equal(t, b.status, status, said)
			assert.Regexp(t, b.verdict, said)
		})
	}

	t.Run("step 04 sells a seat twice without its sync", func(t *testing.T) {
		deleteLines(t, filepath.Join(clone, "steps/04-journal/durable/engine.go"), readme)
		moves := strings.Join(typedLine.FindAllString(outputs[1][1], -1), "")
		said, status := typeIn(t, clone, "make sandbox-4 <<END\n"+moves+"END\n", newcomer(t))
		assert.Zero(t, status, said)
		assert.Regexp(t, quotedLines(outputs[1][1]), said)
		assert.Empty(t, succeed(t, clone, "git restore steps && git status --short"))
	})
}

// deleteLines removes from a file the lines that the README's diff marks with a minus.
func deleteLines(t *testing.T, file, readme string) {
	var lines strings.Builder
	for _, m := range deletedLine.FindAllStringSubmatch(readme, -1) {
		lines.WriteString(m[1])
	}
	code, err := os.ReadFile(file)
	require.NoError(t, err)
	require.Equal(t, 1, strings.Count(string(code), lines.String()), "the lines to delete:\n%s", lines.String())
	require.NoError(t, os.WriteFile(file, []byte(strings.Replace(string(code), lines.String(), "", 1)), 0o644))
}

// quotedLines returns a regular expression for an output that has the lines which the README quotes,
// whole and in their order.
func quotedLines(quoted string) (pattern string) {
	for line := range strings.SplitSeq(strings.TrimSuffix(quoted, "\n"), "\n") {
		pattern += `(?s:.*)(?m:^` + regexp.QuoteMeta(line) + `$)`
	}
	return pattern
}

// emptyHome returns an empty folder to clone into. Its path is the same in every run, because Go's
// build cache knows a package by its path: only what has changed is compiled again. That rules out
// TMPDIR, which is new in every job.
func emptyHome(t *testing.T, root string) string {
	home := filepath.Join("/tmp", fmt.Sprintf("zeyrho-readme-%08x", crc32.ChecksumIEEE([]byte(root))))
	require.NoError(t, os.RemoveAll(home))
	require.NoError(t, os.Mkdir(home, 0o700))
	t.Cleanup(func() { assert.NoError(t, os.RemoveAll(home)) })
	return home
}

// unpackDownload builds the download for this machine, and returns its folder.
func unpackDownload(t *testing.T, root string) string {
	dir := t.TempDir()
	t.Setenv("DIST", dir)
	succeed(t, root, `GOWORK=off sh harness/scripts/dist.sh "$DIST" here`)
	succeed(t, dir, "tar -xzf zeyrho-*.tar.gz --strip-components 1")
	return dir
}

// typeIn runs commands in dir until one fails. It returns what they print, and the last exit status.
func typeIn(t *testing.T, dir, commands string, env []string) (said string, status int) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "sh", "-ec", commands)
	cmd.Dir = dir
	cmd.Env = env
	out, err := cmd.CombinedOutput()
	require.NotNil(t, cmd.ProcessState, "%v", err)
	return string(out), cmd.ProcessState.ExitCode()
}

func succeed(t *testing.T, dir, commands string) string {
	t.Helper()
	said, status := typeIn(t, dir, commands, slices.DeleteFunc(os.Environ(), setting.MatchString))
	require.Zero(t, status, "%s\n%s", commands, said)
	return said
}
