package stages

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/history"
)

func TestOnlyAChangeInPlaceCountsAsOverwriting(t *testing.T) {
	w := fileWatch{dir: t.TempDir(), rec: history.NewRecorderBy(history.Header{}, func() int64 { return 1 })}
	write := func(name, text string) {
		require.NoError(t, os.WriteFile(filepath.Join(w.dir, name), []byte(text), 0o644))
	}
	for _, name := range []string{"appended", "emptied", "overwritten", "repaired", "replaced"} {
		write(name, "one two thr")
	}
	write("reserved", "a\x00\x00\x00")
	w.beforeStart()

	write("appended", "one two three")
	write("emptied", "")
	write("overwritten", "six two thr")
	write("repaired", "one two ")
	write("reserved", "ab\x00\x00")
	write("new", "six")
	require.NoError(t, os.Rename(filepath.Join(w.dir, "new"), filepath.Join(w.dir, "replaced")))
	w.finish()

	texts := map[string][]string{}
	for _, e := range w.rec.History().Events {
		texts[e.Kind] = append(texts[e.Kind], e.Text)
	}
	assert.Equal(t, []string{"emptied", "overwritten"}, texts[cause.Overwritten])
	assert.NotEqual(t, cause.NoData, texts[cause.FilesAtEnd][0])
}
