package grade

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// macFolder is what a zip that was made on a Mac unpacks to, in addition to what was packed.
const macFolder = "__MACOSX"

// Missing explains why a store did not start, if its command names a file that its folder lacks. It says
// what is there instead, and what to do. Otherwise it returns "". isSource tells the name of a source
// file from the command's other words.
func Missing(folder string, command []string, isSource func(name string) bool) string {
	if info, err := os.Stat(folder); err == nil && !info.IsDir() && isArchive(folder) {
		return "This is an archive, not a folder. Unpack it, and name the folder that comes out."
	}
	if filepath.Base(folder) == macFolder {
		return "This is not a student's folder: a Mac adds " + macFolder + " to every zip. Delete it."
	}
	for _, word := range command {
		if !namesFile(word, isSource) {
			continue
		}
		if _, err := os.Stat(filepath.Join(folder, word)); errors.Is(err, fs.ErrNotExist) {
			name := filepath.Clean(word)
			return fmt.Sprintf("The command names %s, which is not in this folder. %s", name, remedy(name, contents(folder)))
		}
	}
	return ""
}

// namesFile reports whether a word of a command is the path of a file in the store's folder,
// and not a flag, a variable, a pattern or a script.
func namesFile(word string, isSource func(name string) bool) bool {
	plain := !strings.HasPrefix(word, "-") && !strings.ContainsAny(word, " \t\n=*$") && !strings.HasSuffix(word, "...")
	return plain && filepath.IsLocal(word) && (isSource(word) || strings.HasPrefix(word, "./"))
}

// remedy says how to get a file called name, given the paths that its folder holds.
func remedy(name string, paths []string) string {
	var archive string
	for _, path := range paths {
		parent, rest := splitLike(path, name)
		switch {
		case isArchive(path):
			archive = cmp.Or(archive, path)
		case !resembles(rest, name):
		case parent == "":
			return fmt.Sprintf("But there is %q: rename it to %s.", path, name)
		case rest == name:
			return fmt.Sprintf("But there is %q: move everything in %q up into this folder.", path, parent)
		default:
			return fmt.Sprintf("But there is %q: move everything in %q up into this folder, and rename that file to %s.", path, parent, name)
		}
	}
	switch {
	case archive != "":
		return fmt.Sprintf("But there is %q: unpack it here.", archive)
	case len(paths) == 0:
		return "The folder is empty: ask the student to hand in again."
	}
	return "Add it, or ask the student for it."
}

// splitLike cuts path in two, so that rest has as many elements as name if it can.
func splitLike(path, name string) (parent, rest string) {
	elements := strings.Split(path, "/")
	cut := max(0, len(elements)-1-strings.Count(name, "/"))
	return filepath.Join(elements[:cut]...), filepath.Join(elements[cut:]...)
}

// resembles reports whether path is name, apart from capitals and the .txt that some editors add.
func resembles(path, name string) bool {
	return strings.EqualFold(path, name) || strings.EqualFold(path, name+".txt")
}

func isArchive(name string) bool {
	return slices.Contains([]string{".zip", ".tar", ".gz", ".tgz", ".bz2", ".xz", ".7z", ".rar"}, strings.ToLower(filepath.Ext(name)))
}

// contents returns the paths of what a student has put into folder, the least deep first.
func contents(folder string) (paths []string) {
	_ = fs.WalkDir(os.DirFS(folder), ".", func(path string, d fs.DirEntry, err error) error {
		switch {
		case err != nil || path == ".": // what cannot be read is not offered
		case !strings.HasPrefix(d.Name(), ".") && d.Name() != macFolder && d.Name() != "node_modules":
			paths = append(paths, path)
		case d.IsDir():
			return fs.SkipDir
		}
		return nil
	})
	slices.SortStableFunc(paths, func(a, b string) int { return strings.Count(a, "/") - strings.Count(b, "/") })
	return paths
}
