package strip

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/lab/story/diagram"
)

// frameOf returns a frame with one committed log, which has an entry for each letter.
func frameOf(compacted int, letters string) Frame {
	log := diagram.Log{Name: "n1", Compacted: compacted, Commit: compacted + len(letters)}
	for i, letter := range letters {
		log.Entries = append(log.Entries, diagram.Entry{Index: compacted + i + 1, Term: 1, Content: string(letter)})
	}
	return Frame{Logs: []diagram.Log{log}}
}

func TestEntriesShareABoxOnlyIfNoFrameTellsThemApart(t *testing.T) {
	frames := []Frame{frameOf(0, "axxxx"), frameOf(3, "xxb")}
	labels := Condense(frames)
	assert.Equal(t, []string{"1", "2–3", "4–5", "6"}, labels)
	assert.Equal(t, []Frame{frameOf(0, "axx"), frameOf(2, "xb")}, frames)
}

func TestACompactedEntryIsNotStruckOut(t *testing.T) {
	picture := Strip{From: 1, Frames: []Frame{frameOf(0, "ab"), frameOf(1, "b")}}.DrawTall()
	assert.Contains(t, picture, ">dropped<")
	assert.NotContains(t, picture, "Struck out")
}
