package storyrun_test

import (
	"encoding/binary"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/story/storyrun"
)

func TestAClientIsReadAsPeopleTypeIt(t *testing.T) {
	lines := []string{"bob:get seat", "bob hears ok", "Client2: get a:b", "Client2 hears ok", "put hears ok", "n2: get seat"}
	assert.Equal(t, []storyrun.Event{
		{Kind: storyrun.Move, Text: "Bob: get seat"},
		{Kind: storyrun.Right, Client: "Bob", Text: "ok"},
		{Kind: storyrun.Move, Text: "Client2: get a:b"},
		{Kind: storyrun.Right, Client: "Client2", Text: "ok"},
		{Kind: storyrun.Move, Text: "put hears ok"},
		{Kind: storyrun.Move, Text: "n2: get seat"},
	}, storyrun.ParseScript(lines))
}

func TestAnySpaceSeparatesWords(t *testing.T) {
	const script = "Alice: PUT Seat \"A\u00a0_B\"|Bob hears \"A\u00a0_B\" or absent|picture n1|nobody may be hurt"
	parse := func(space string) []storyrun.Event {
		return storyrun.ParseScript(strings.Split(strings.ReplaceAll(script, " ", space), "|"))
	}
	want := parse(" ")
	require.Equal(t, "Alice: put Seat \"A\u00a0_B\"", want[0].Text)
	for _, space := range []string{"\t", "\u00a0", " \t ", "\u3000"} {
		assert.Equal(t, want, parse(space), "%q", space)
	}
}

func read(t *testing.T, script string) (storyrun.About, error) {
	file := filepath.Join(t.TempDir(), "story.txt")
	require.NoError(t, os.WriteFile(file, []byte(script), 0o644))
	about, _, err := storyrun.ReadScript(file)
	return about, err
}

func TestAFieldNeedsNoCapital(t *testing.T) {
	about, err := read(t, "title: Mine\n\ncluster\n")
	require.NoError(t, err)
	assert.Equal(t, "Mine", about.Title)
}

func TestAScriptWithoutMovesIsRefused(t *testing.T) {
	for _, script := range []string{"", "\n\n", "Title: Mine\n", "Title: Mine\n\n# one day\n"} {
		_, err := read(t, script)
		assert.ErrorContains(t, err, "has no moves", script)
	}
}

func TestAScriptMayBeInUTF16(t *testing.T) {
	for _, order := range []binary.AppendByteOrder{binary.LittleEndian, binary.BigEndian} {
		var script []byte
		for _, unit := range utf16.Encode([]rune("\ufeffTitle: Zoë 🎭\r\n\r\ncluster\r\n")) {
			script = order.AppendUint16(script, unit)
		}
		about, err := read(t, string(script))
		require.NoError(t, err)
		assert.Equal(t, "Zoë 🎭", about.Title)

		_, err = read(t, string(script[2:]))
		assert.ErrorContains(t, err, "UTF-16 without a byte order mark")
	}
}

func TestAHugeLineIsNotEchoed(t *testing.T) {
	huge := strings.Repeat("x", 3<<20)
	_, err := read(t, huge+"\n\ncluster\n")
	require.ErrorContains(t, err, "story.txt:1: a script begins with")
	assert.Less(t, len(err.Error()), 1000)
	assert.Less(t, len(storyrun.Event{Kind: storyrun.Move, Text: huge}.String()), 1000)
}

func TestAValueInAScansAnswerKeepsItsSpaces(t *testing.T) {
	assert.Equal(t, []string{"Bob", "hears", `k="a  b"`}, storyrun.Words(`Bob  hears k="a  b"`))
}
