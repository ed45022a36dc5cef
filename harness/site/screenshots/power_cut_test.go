package screenshots

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/util/browsertest"
	"zeyrho/harness/util/slow"
	"zeyrho/harness/util/testdir"
)

const (
	powerCut = "power-cut.svg"

	judgeVerb, question = "judge-4", "ONLY=on-the-disk"

	// Two lines of stage 04's wal.go, and the line that belongs after them.
	write, check = "_, err := l.file.Write(toJSON(entries...))", "must(err)"
	fix          = "must(l.file.Sync())"
)

// quoted are the parts of the red verdict that the recording shows.
func quoted() []*regexp.Regexp {
	return []*regexp.Regexp{
		regexp.MustCompile(`^(✗ .*?\?)`),
		regexp.MustCompile(`(durability:).*?(that write was lost)`),
		regexp.MustCompile(`(What the power failures did to your files:)`),
		regexp.MustCompile(`(- wal has lost .*? not synced)`),
		regexp.MustCompile(`(Writing to a file is not enough\. Call fsync).*?(and wait for it to return, before you answer a client)`),
	}
}

// excerpts returns a line for each quoted part of a red verdict, with "…" for what is left out. It
// returns nil if the verdict lacks a part.
func excerpts(verdict string) (lines []string) {
	for _, part := range quoted() {
		m := part.FindStringSubmatch(strings.Join(strings.Fields(verdict), " "))
		if m == nil {
			return nil
		}
		if len(m) > 2 {
			m[len(m)-1] += " …"
		}
		lines = append(lines, strings.Join(m[1:], " … "))
	}
	return lines
}

// drawPowerCut draws the excerpts of the red verdict, the fix, and the green verdict: the last line of words.
func drawPowerCut(words string) string {
	lines := strings.Split(strings.TrimSpace(words), "\n")
	command := "make " + judgeVerb + " " + question
	t := newTerminal()
	t.typeIn("typed", "$ ", command)
	t.print("bad", 0, lines[0])
	for _, paragraph := range lines[1 : len(lines)-1] {
		if !strings.HasPrefix(paragraph, "- ") {
			t.wait(0.7)
			t.gap()
		}
		t.print("plain", 2, paragraph)
	}
	t.wait(2)
	t.gap()
	t.open("wal.go", []string{write, check})
	t.typeIn("added", "+ ", fix)
	t.wait(0.4)
	t.gap()
	t.typeIn("typed", "$ ", command)
	t.print("good", 0, lines[len(lines)-1])
	return t.svg("The judge cuts the power and finds a lost write. One line adds an fsync, and the judge passes the store")
}

func TestThePowerCutIsWhatTheJudgeSays(t *testing.T) {
	if !slow.Full() {
		t.Skip("runs the judge: FULL=1")
	}
	ask := exec.CommandContext(t.Context(), "go", "run", "./harness", "try", "-sight")
	ask.Dir = root
	sight, err := ask.Output()
	require.NoError(t, err)
	if strings.TrimSpace(string(sight)) != "power" {
		t.Skip("this machine cannot cut the power of a real process")
	}
	s := newStore(t, "4")
	before := write + "\n\t" + check + "\n\t"
	s.edit("wal.go", before+fix, before)
	red, ok := s.make(judgeVerb, question)
	require.False(t, ok, red)
	require.NotEmpty(t, excerpts(red), "the verdict has changed: change quoted, then make pictures")

	s.edit("wal.go", before, before+fix)
	green, ok := s.make(judgeVerb, question)
	require.True(t, ok, green)
	green, _, _ = strings.Cut(strings.TrimSpace(green), "\n")
	require.Regexp(t, `^✓ `, green)

	words := strings.Join(append(excerpts(red), green), "\n")
	if *retake {
		save(t, powerCut, []byte(drawPowerCut(words)), words)
	}
	assertFresh(t, powerCut, words)
}

func TestThePowerCutIsDrawnFromItsWords(t *testing.T) {
	assert.Equal(t, drawPowerCut(testdir.Text(t, wordsPath(powerCut))), testdir.Text(t, picturePath(powerCut)), "make pictures")
}

func TestThePowerCutPlaysAndHasAStill(t *testing.T) {
	b := browsertest.Start(t, 360, 640)
	file, err := filepath.Abs(picturePath(powerCut))
	require.NoError(t, err)
	b.Open("file://" + file)
	shownAt := func(seconds float64) string {
		return b.Value(fmt.Sprintf(`document.getAnimations().forEach(a => { a.pause(); a.currentTime = %g; });
			[...document.querySelectorAll("text")].filter(e => e.checkVisibility({ opacityProperty: true })).map(e => e.textContent).join("\n")`, 1000*seconds))
	}
	all := b.Text("text")
	assert.Equal(t, all, shownAt(0), "the first frame is complete")
	assert.NotRegexp(t, `✗|✓`, shownAt(opening+0.5))
	assert.Regexp(t, `✗[^✓]*$`, shownAt(loop/2))
	assert.Equal(t, all, shownAt(loop-2), "there is time to read the end")
	assert.Equal(t, "true", b.Value(fmt.Sprintf(`[...document.querySelectorAll("text")].map(e => e.getBBox()).every(r => r.x + r.width < %d)`, screenWidth)))

	b.Prefer("prefers-reduced-motion", "reduce")
	b.Open("file://" + file)
	assert.Equal(t, "0", b.Value(`document.getAnimations().length`))
	assert.Equal(t, all, shownAt(0))
}
