package grade

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func isScript(name string) bool { return filepath.Ext(name) == ".sh" }

// folderWith returns a new folder with empty files, whose paths are separated by spaces.
func folderWith(t *testing.T, files string) string {
	folder := t.TempDir()
	for file := range strings.FieldsSeq(files) {
		path := filepath.Join(folder, file)
		require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o755))
		require.NoError(t, os.WriteFile(path, nil, 0o644))
	}
	return folder
}

func TestAMissingFileComesWithWhatToDo(t *testing.T) {
	for files, want := range map[string]string{
		"kv/start.sh __MACOSX/start.sh": `But there is "kv/start.sh": move everything in "kv" up into this folder.`,
		"a/b/start.sh z/start.sh a.zip": `But there is "z/start.sh": move everything in "z" up into this folder.`,
		"kv/START.SH":                   `But there is "kv/START.SH": move everything in "kv" up into this folder, and rename that file to start.sh.`,
		"start.sh.txt":                  `But there is "start.sh.txt": rename it to start.sh.`,
		"kv.ZIP ._kv.zip":               `But there is "kv.ZIP": unpack it here.`,
		".DS_Store __MACOSX/._start.sh": "The folder is empty: ask the student to hand in again.",
		"store.py restart.sh":           "Add it, or ask the student for it.",
	} {
		said := Missing(folderWith(t, files), []string{"sh", "start.sh"}, isScript)
		assert.Equal(t, "The command names start.sh, which is not in this folder. "+want, said, files)
	}
	assert.Contains(t, Missing(folderWith(t, "kv/bin/store"), []string{"./bin/store"}, isScript), `everything in "kv" up`)
}

func TestANameInOtherCapitalsIsFound(t *testing.T) { // without a disk, because a Mac's would open the file
	assert.Equal(t, `But there is "Start.sh": rename it to start.sh.`, remedy("start.sh", []string{"Start.sh"}))
}

func TestWhatIsNotAStudentsFolderIsNamed(t *testing.T) {
	class := folderWith(t, "ada.zip __MACOSX/bob/._start.sh")
	for name, want := range map[string]string{"ada.zip": "Unpack it", "__MACOSX/": "Delete it"} {
		assert.Contains(t, Missing(class+"/"+name, []string{"sh", "start.sh"}, isScript), want)
	}
}

func TestNoFileIsBlamedIfNoneIsMissing(t *testing.T) {
	folder := folderWith(t, "start.sh old.zip")
	for _, command := range [][]string{
		{"sh", "start.sh"},
		{"sh", "-c", "cd kv; sh run.sh"},
		{"sh", "../run.sh"},
		{"env", "SCRIPT=run.sh", "make", "-frun.sh"},
		{"java", "org.example.Store"},
		{"go", "run", "./..."},
	} {
		assert.Empty(t, Missing(folder, command, isScript), command)
	}
}
