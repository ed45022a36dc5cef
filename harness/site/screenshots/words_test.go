package screenshots

import (
	"errors"
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/util/testdir"
)

var retake = flag.Bool("retake", false, "write the pictures and their words, instead of checking them")

const root = "../../.."

// picturePath returns where the pages find a picture.
func picturePath(name string) string { return filepath.Join(root, "docs", "assets", name) }

// wordsPath returns the file that holds a picture's words.
func wordsPath(name string) string { return filepath.Join("testdata", name+".txt") }

// save writes a picture and its words.
func save(t *testing.T, name string, picture []byte, words string) {
	require.NoError(t, os.WriteFile(picturePath(name), picture, 0o644))
	require.NoError(t, os.WriteFile(wordsPath(name), []byte(words+"\n"), 0o644))
}

// varying matches what differs from run to run: numbers, and whether the two ways of a cut link share a line.
var varying = regexp.MustCompile(`\d+(\.\d+)?|[→⇄]`)

// phrases returns the lines of a text without what varies.
func phrases(text string) (all []string) {
	for line := range strings.Lines(varying.ReplaceAllString(text, "#")) {
		if words := strings.Fields(line); len(words) > 0 {
			all = append(all, strings.Join(words, " "))
		}
	}
	return all
}

// stale returns the phrases of a picture that a program has not said.
func stale(pictured, said string) []string {
	now := phrases(said)
	return slices.DeleteFunc(phrases(pictured), func(p string) bool { return slices.Contains(now, p) })
}

// assertFresh checks that a program has said all of a picture's words.
func assertFresh(t *testing.T, name, said string) {
	pictured := testdir.Text(t, wordsPath(name))
	require.NotEmpty(t, phrases(pictured))
	assert.Empty(t, stale(pictured, said), "%s shows words that are no longer said: make pictures", name)
}

func TestAChangedWordIsStaleAndAChangedNumberIsNot(t *testing.T) {
	const pictured = "289 ms  n3 leads epoch 2.n3.\n\nYou kill n1.\n"
	assert.Empty(t, stale(pictured, "You kill n2.\n1.5 ms n1 leads epoch 12.n1.\nand more"))
	assert.Equal(t, []string{"# ms n# leads epoch #.n#."}, stale(pictured, "289 ms n3 leads term 2.n3.\nYou kill n1."))
}

// store is a reader's folder.
type store struct {
	t   *testing.T
	dir string
}

// newStore starts a folder with one of our stages.
func newStore(t *testing.T, stage string) store {
	s := store{t, filepath.Join(t.TempDir(), "mine")}
	said, ok := s.make("scratch", "FROM="+stage)
	require.True(t, ok, said)
	return s
}

// make returns what make prints on its standard output, and whether it succeeded.
func (s store) make(args ...string) (said string, ok bool) {
	cmd := exec.CommandContext(s.t.Context(), "make", append([]string{"--no-print-directory"}, args...)...)
	cmd.Dir, cmd.Env = root, append(os.Environ(), "MINE="+s.dir, "NO_COLOR=1")
	out, err := cmd.Output()
	if exit, failed := errors.AsType[*exec.ExitError](err); failed {
		s.t.Logf("make %s:\n%s%s", strings.Join(args, " "), out, exit.Stderr)
		return string(out), false
	}
	require.NoError(s.t, err)
	return string(out), true
}

// edit replaces a text that a file has once.
func (s store) edit(name, from, to string) {
	file := filepath.Join(s.dir, name)
	text := testdir.Text(s.t, file)
	require.Equal(s.t, 1, strings.Count(text, from), "%s must have %q once", name, from)
	require.NoError(s.t, os.WriteFile(file, []byte(strings.Replace(text, from, to, 1)), 0o644))
}
