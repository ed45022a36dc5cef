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
	require.Len(t, outputs, 1, "the README quotes the first answer of step 01")
	clone := filepath.Join(home, "zeyrho")
	blocks := []block{
		{"step 01 answers and passes its tests", home, 0, quotedLines(outputs[0][1]) + `(?s:.*)\nPASS step 01\n`},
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
