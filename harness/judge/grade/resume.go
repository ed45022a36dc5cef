package grade

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// Checkpoint keeps the sheets of a run until the run is complete, so that an interrupted run can go on.
// A sheet is used again only for the same program, the same settings and the same files.
type Checkpoint struct {
	dir      string   // holds a file for each store
	command  []string // the words of the command, some of which may be files outside a store's folder
	isSource func(name string) bool
}

// OpenCheckpoint returns the checkpoint, below dir, of the run in which program judges the stores that command
// starts. The settings are everything else that decides a verdict. isSource tells what a person
// writes from what a store's build leaves in its folder.
func OpenCheckpoint(dir, program string, command, settings []string, isSource func(name string) bool) (Checkpoint, error) {
	sum, err := checksum(program)
	return Checkpoint{dir: filepath.Join(dir, digest(sum, command, settings)), command: command, isSource: isSource}, err
}

// entry is the file of one store.
type entry struct {
	Files map[string]string // the checksum of each file, after the store was judged
	Sheet Sheet
}

// Judge returns the sheet that an interrupted run has left for folder. If there is none, it calls judge
// and keeps the result. It does not keep NotJudged or TooSlow: the cause may be a missing compiler or a
// busy machine, and the teacher may have interrupted the run to put that right.
func (c Checkpoint) Judge(folder string, judge func() (Sheet, error)) (s Sheet, resumed bool, err error) {
	before, unreadable := c.files(folder)
	var kept entry
	text, _ := os.ReadFile(c.fileOf(folder)) // a missing or torn file is not valid JSON
	if json.Unmarshal(text, &kept) == nil && unreadable == nil && maps.Equal(kept.Files, before) {
		return kept.Sheet, true, nil
	}

	s, err = judge()
	if err != nil || unreadable != nil || s.Verdict == NotJudged || s.Verdict == TooSlow {
		return s, false, err
	}
	after, unreadable := c.files(folder)
	if unreadable != nil || !c.sameStore(before, after) {
		return s, false, nil // nobody knows which version was judged
	}
	text, err = json.Marshal(entry{after, s})
	return s, false, errors.Join(err, os.MkdirAll(c.dir, 0o755), os.WriteFile(c.fileOf(folder), text, 0o644))
}

// Forget removes the sheets of a complete run, so that the next run judges them afresh.
func (c Checkpoint) Forget(folders []string) {
	for _, folder := range folders {
		os.Remove(c.fileOf(folder))
	}
	os.Remove(c.dir) // stays if a run on other folders was interrupted
}

func (c Checkpoint) fileOf(folder string) string { return filepath.Join(c.dir, digest(folder)+".json") }

// sameStore reports whether every file is still as it was, and no source has been added.
func (c Checkpoint) sameStore(before, after map[string]string) bool {
	written := maps.Clone(after)
	maps.DeleteFunc(written, func(name, _ string) bool { return before[name] == "" && !c.isSource(name) }) // a build has left it
	return maps.Equal(before, written)
}

// files returns a checksum for each file in folder, and for each that the command names. It fails if it
// cannot see them all, as when a link leads to a folder elsewhere.
func (c Checkpoint) files(folder string) (map[string]string, error) {
	root, err := filepath.Abs(folder) // a link may name a folder inside by its full path
	if err != nil {
		return nil, err
	}
	root, err = filepath.EvalSymlinks(root)
	if err != nil {
		return nil, err
	}
	sums := map[string]string{}
	for _, word := range c.command {
		if !filepath.IsAbs(word) {
			word = filepath.Join(root, word)
		}
		if sum, err := checksum(word); err == nil { // most words are not files
			sums[word] = sum
		}
	}
	err = filepath.WalkDir(root, func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
		case d.IsDir() && isIgnored(d.Name()):
			err = filepath.SkipDir
		case d.Type() == fs.ModeSymlink && innerFolderAt(name, root) != "": // the walk sees its files anyway
			sums[name] = innerFolderAt(name, root)
		case d.Type().IsRegular(), d.Type() == fs.ModeSymlink:
			sums[name], err = checksum(name)
		}
		return err
	})
	return sums, err
}

// isIgnored reports whether a folder of that name is no part of a store.
func isIgnored(name string) bool { return name == ".git" || name == ".build" }

// innerFolderAt returns the path below root of the folder to which link leads, as lib64 does in a virtual
// environment. It returns "" if the link leads to anything else, or into a folder that is ignored.
func innerFolderAt(link, root string) string {
	target, err := filepath.EvalSymlinks(link)
	if err != nil {
		return ""
	}
	if info, err := os.Stat(target); err != nil || !info.IsDir() {
		return ""
	}
	path, err := filepath.Rel(root, target)
	if err != nil || !filepath.IsLocal(path) || slices.ContainsFunc(strings.Split(path, string(filepath.Separator)), isIgnored) {
		return ""
	}
	return path
}

// checksum returns a text that changes with a file's content and permissions. For a huge file, its
// size and time stand in for the content.
func checksum(name string) (string, error) {
	const huge = 256 << 20
	info, err := os.Stat(name)
	switch {
	case err != nil:
		return "", err
	case !info.Mode().IsRegular():
		return "", fmt.Errorf("%s is not a file", name)
	case info.Size() > huge:
		return fmt.Sprint(info.Mode(), info.Size(), info.ModTime().UnixNano()), nil
	}
	f, err := os.Open(name)
	if err != nil {
		return "", err
	}
	defer f.Close()
	hash := sha256.New()
	_, err = io.Copy(hash, f)
	return fmt.Sprintf("%v %x", info.Mode(), hash.Sum(nil)), err
}

// digest turns texts, and lists of texts, into a file name.
func digest(parts ...any) string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%q", parts))
	return fmt.Sprintf("%x", sum[:16])
}
