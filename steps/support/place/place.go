// Package place chooses the default location of a program's data.
//
// It uses the user's state directory, as other programs do. The temporary directory will not do:
// systems empty it at every boot, and some do so every night.
package place

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"strings"
)

// Default returns the default path for a program's file or directory. The last element of the path is name+ending,
// for example "02"+".kv". The path is normally in the user's state directory. In two cases Default returns a path
// in the temporary directory instead (see Temporary), together with a note to show to the user:
//   - This user's data exists only in the temporary directory. The note says how to move it.
//   - There is no writable state directory. The path may then belong to another user, so call CheckOwner.
func Default(name, ending string) (path, note string) {
	old := Temporary(name, ending)
	state, err := stateDir()
	if err == nil {
		err = os.MkdirAll(filepath.Join(state, "zeyrho"), 0o700)
	}
	if err != nil { // no home directory, or not a writable one
		return old, fmt.Sprintf("%s may be emptied by the system: %v", filepath.Dir(old), Explain(err, filepath.Join(state, "zeyrho")))
	}
	path = filepath.Join(state, "zeyrho", name+ending)
	if exists(path) || !isOwn(old) {
		return path, ""
	}
	return old, fmt.Sprintf("It is in the temporary directory, where the system may remove it. To keep it, end this program and type: mkdir -p '%s' && mv '%s' '%s'", filepath.Dir(path), old, path)
}

// Below detects data files that lie one directory too deep. That happens when a backup directory is copied into
// dir instead of replacing dir.
//
// The parameters folder and data are glob patterns: folder matches subdirectories, and data matches data files.
// Below returns the name of a matching subdirectory that holds a data file. It returns "" if there is no such
// subdirectory, or if dir itself holds a data file.
func Below(dir, folder, data string) string {
	own, _ := fs.Glob(os.DirFS(dir), data)
	below, _ := fs.Glob(os.DirFS(dir), folder+"/"+data)
	if len(own) > 0 || len(below) == 0 {
		return ""
	}
	inner, _, _ := strings.Cut(below[0], "/")
	return inner
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

// stateDir returns the user's state directory: $XDG_STATE_HOME if that is set, and otherwise
// ~/.local/state or, on a Mac, ~/Library/Application Support.
func stateDir() (string, error) {
	if dir := os.Getenv("XDG_STATE_HOME"); filepath.IsAbs(dir) {
		return dir, nil
	}
	if runtime.GOOS == "darwin" {
		return os.UserConfigDir()
	}
	home, err := os.UserHomeDir()
	return filepath.Join(home, ".local", "state"), err
}
