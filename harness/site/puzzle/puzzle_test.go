package puzzle

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/util/testdir"
)

const root = "../../.."

// The board's own tests compile only in the assembled module.
func TestTheBoard(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "board")
	require.NoError(t, Assemble(root, dir))
	cmd := exec.CommandContext(t.Context(), "go", "test", "-buildvcs=false", "-v", ".")
	cmd.Dir, cmd.Env = dir, append(os.Environ(), "GOWORK=off")
	said, err := cmd.CombinedOutput()
	require.NoError(t, err, "%s", said)
	assert.Contains(t, string(said), "--- PASS: TestEachAnswerWins")
}

func TestARuleThatTheStageNoLongerHasNamesItsPuzzle(t *testing.T) {
	changed := t.TempDir()
	require.NoError(t, os.CopyFS(filepath.Join(changed, Stage), os.DirFS(filepath.Join(root, Stage))))
	file := filepath.Join(changed, Stage, "election.go")
	text := strings.Replace(testdir.Text(t, file), "!n.upToDate(args)", "n.isAheadOf(args)", 1)
	require.NoError(t, os.WriteFile(file, []byte(text), 0o644))
	assert.ErrorContains(t, Assemble(changed, filepath.Join(t.TempDir(), "board")), "up-to-date no longer fits")
}

func TestThePageHasEveryPuzzleInOrder(t *testing.T) {
	all, err := All()
	require.NoError(t, err)
	var want []string
	for _, p := range all {
		want = append(want, p.Title+" "+p.Name)
	}
	for _, box := range RuleBoxes {
		want = append(want, box.Title+" "+box.Name)
	}
	page := testdir.Text(t, root+"/docs/puzzles.md")
	for _, pattern := range []string{`(?m)^\d+\. \[(.+)\]\(#(.+)\)$`, `(?m)^## (.+)\n\n<!-- puzzle: (\S+) -->$`} {
		var got []string
		for _, m := range regexp.MustCompile(pattern).FindAllStringSubmatch(page, -1) {
			got = append(got, m[1]+" "+m[2])
		}
		assert.Equal(t, want, got)
	}
}

func TestABoardHasTheColoursOfThePictures(t *testing.T) {
	picture := testdir.Text(t, root+"/docs/assets/puzzle-figure-8.svg")
	colours := regexp.MustCompile(`--(?:t\d|ground|ink|note|wrong|right): (#\w+)`).FindAllStringSubmatch(picture, -1)
	require.Len(t, colours, 20)
	for _, m := range colours {
		assert.Contains(t, embedded("assets/board.css"), m[1])
	}
}
