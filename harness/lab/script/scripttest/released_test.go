package scripttest

import (
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/tools/txtar"

	"zeyrho/harness/lab/script"
	"zeyrho/harness/lab/script/cluster05"
	"zeyrho/harness/lab/script/cluster06"
	"zeyrho/harness/lab/script/cluster07"
	"zeyrho/harness/util/testdir"
)

var clusters = map[string]func(script.Line) *script.World{
	"05": cluster05.Begin, "06": cluster06.Begin, "07": cluster07.Begin, "plane": cluster07.BeginWithPlane,
}

// released returns the conversations in testdata, by release and name. They are kept in archives,
// which -rewrite never changes. A release that prints something new needs an archive of its own.
func released(t *testing.T) map[string]string {
	paths, err := filepath.Glob("testdata/*.txtar")
	require.NoError(t, err)
	require.NotEmpty(t, paths)
	texts := map[string]string{}
	for _, p := range paths {
		archive, err := txtar.ParseFile(p)
		require.NoError(t, err)
		for _, f := range archive.Files {
			texts[strings.TrimSuffix(filepath.Base(p), ".txtar")+"/"+f.Name] = string(f.Data)
		}
	}
	return texts
}

// mismatches plays a conversation, and describes each command whose output is not as recorded.
func mismatches(t *testing.T, name, text string) (found []string) {
	answer := newPlayer(text, clusters[path.Base(path.Dir(name))]).answer
	datadriven.RunTestFromStringAny(quiet{t}, text, func(_ testing.TB, d *datadriven.TestData) string {
		d.Rewrite = false
		if came, err := answer(d); err != nil || came != d.Expected {
			found = append(found, fmt.Sprintf("%s %s: error %v, output:\n%s", d.Pos, d.Cmd, err, came))
		}
		return d.Expected
	})
	return found
}

func TestConversationsThatAReleaseRecordedStillPass(t *testing.T) {
	for name, text := range released(t) {
		assert.Empty(t, mismatches(t, name, text), name)
	}
}

func TestAWrongLineFailsInTheFormatOfEveryRelease(t *testing.T) {
	for name, text := range released(t) {
		lines, inOutput := strings.Split(text, "\n"), false
		for i, line := range lines {
			if inOutput && line != "" {
				wrong := slices.Clone(lines)
				wrong[i] += "?"
				assert.NotEmpty(t, mismatches(t, name, strings.Join(wrong, "\n")), "%s: %s", name, wrong[i])
			}
			inOutput = line == "----" || inOutput && line != ""
		}
	}
}

func TestAConversationInTodaysFormatMayLeaveNoAnswerOut(t *testing.T) {
	const name, answer = "ba7a4db6/05/19_stale_read", `n1: put "k" "2": done, at 3@1.n1` + "\n"
	text := released(t)[name]
	require.Contains(t, text, answer)
	assert.Len(t, mismatches(t, name, strings.Replace(text, answer, "", 1)), 1)
}

func TestOnlyAnUnmarkedConversationMayMatchTheFirstFormat(t *testing.T) {
	const name = "f0fe20bf/07/01a_the_first_write_waits"
	old := released(t)[name]
	assert.NotEmpty(t, mismatches(t, name, old+"\n"+formatMark+"\n"))

	p := newPlayer(old, cluster07.Begin)
	datadriven.RunTestFromStringAny(quiet{t}, old, func(_ testing.TB, d *datadriven.TestData) string {
		d.Rewrite = false
		_, err := p.answer(d)
		require.NoError(t, err)
		return d.Expected
	})
	assert.True(t, p.needsFirstFormat, "it must get a note")
}

func TestRewritingGivesTodaysFormat(t *testing.T) {
	texts := released(t)
	old := texts["f0fe20bf/07/01a_the_first_write_waits"]
	answer := newPlayer(old, cluster07.Begin).answer
	var rewritten strings.Builder
	datadriven.RunTestFromString(t, old, func(t *testing.T, d *datadriven.TestData) string {
		d.Rewrite = true
		came, err := answer(d)
		require.NoError(t, err)
		rewritten.WriteString(came)
		return d.Expected
	})
	assert.Contains(t, rewritten.String(), `n1: put "k" "v": done`)
	assert.Contains(t, rewritten.String(), "n1 becomes a voter")
}

// The conversations were recorded by releases 1293bc92 and 685c02d0, from the same commands.
func TestAConversationWithPromoteLongestPassesInEitherReleasedMeaning(t *testing.T) {
	const dir = "testdata/ties"
	Run(t, dir, cluster05.Begin)

	older := testdir.Text(t, dir+"/1293bc92.txt")
	assert.True(t, needsOlderTies(t, older, cluster05.Begin))
	assert.False(t, needsOlderTies(t, testdir.Text(t, dir+"/685c02d0.txt"), cluster05.Begin))
	assert.False(t, needsOlderTies(t, strings.Replace(older, "leads in term 3.n1", "leads in term 3.n3", 1), cluster05.Begin))
}
