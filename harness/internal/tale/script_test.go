package tale_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/internal/tale"
)

func TestAClientIsReadAsPeopleTypeIt(t *testing.T) {
	lines := []string{"bob:get seat", "bob hears ok", "Client2: get a:b", "Client2 hears ok", "put hears ok", "n2: get seat"}
	assert.Equal(t, []tale.Event{
		{Kind: tale.Move, Text: "Bob: get seat"},
		{Kind: tale.Right, Client: "Bob", Text: "ok"},
		{Kind: tale.Move, Text: "Client2: get a:b"},
		{Kind: tale.Right, Client: "Client2", Text: "ok"},
		{Kind: tale.Move, Text: "put hears ok"},
		{Kind: tale.Move, Text: "n2: get seat"},
	}, tale.ParseScript(lines))
}

func read(t *testing.T, script string) (tale.About, error) {
	file := filepath.Join(t.TempDir(), "story.txt")
	require.NoError(t, os.WriteFile(file, []byte(script), 0o644))
	about, _, err := tale.ReadScript(file)
	return about, err
}

func TestAFieldNeedsNoCapital(t *testing.T) {
	about, err := read(t, "title: Mine\n\ncluster\n")
	require.NoError(t, err)
	assert.Equal(t, "Mine", about.Title)
}

func TestAHugeLineIsNotEchoed(t *testing.T) {
	huge := strings.Repeat("x", 3<<20)
	_, err := read(t, huge+"\n\ncluster\n")
	require.ErrorContains(t, err, "story.txt:1: a script begins with")
	assert.Less(t, len(err.Error()), 1000)
	assert.Less(t, len(tale.Event{Kind: tale.Move, Text: huge}.String()), 1000)
}
