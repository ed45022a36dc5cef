package judge

import (
	"context"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
	"unicode"

	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/util/poll"
)

// rerunOnChange calls run, and calls it again whenever the person changes a file, until ctx ends.
//
// Between runs no store is alive, so every change is the person's. During a run the store may write
// logs and build itself, so a change counts only in a source file.
func rerunOnChange(ctx context.Context, out io.Writer, command []string, run func() (int, error)) (int, error) {
	const pause = 500 * time.Millisecond
	roots := pathsToWatch(command)
	places := append([]string{"this folder"}, roots[1:]...)
	before := scanFiles(roots, nil)
	for {
		if status, err := run(); err != nil {
			return status, err
		}
		fmt.Fprintf(out, "Waiting for a change in %s. Press ctrl-C to stop.\n\n", strings.Join(places, " or "))
		for duringRun, again := true, false; !again; duringRun = false {
			if !poll.Sleep(ctx, pause) { // the first pause lets tee write what we have just printed
				return cmdline.ExitInterrupted, ctx.Err()
			}
			now := scanFiles(roots, before)
			again = slices.ContainsFunc(changedFiles(before, now), func(name string) bool { return !duringRun || isSource(name) })
			before = now
		}
	}
}

// pathsToWatch returns what to watch: the current folder, and whatever command names, even inside a
// script for sh -c. A source file stands for its folder, unless that holds much else.
func pathsToWatch(command []string) []string {
	words := slices.Clone(command)
	for _, word := range command {
		words = append(words, strings.FieldsFunc(word, func(r rune) bool {
			return unicode.IsSpace(r) || strings.ContainsRune(`=;&|<>()'"`, r)
		})...)
	}
	home, _ := os.UserHomeDir()
	holdsMuchElse := func(folder string) bool {
		return slices.ContainsFunc([]string{"/", "/tmp", os.TempDir(), home}, func(other string) bool { return cmdline.SameFile(folder, other) })
	}
	roots := []string{"."}
	for _, word := range words {
		word = cmdline.ExpandHome(word)
		info, err := os.Stat(word)
		if err != nil || holdsMuchElse(word) || !info.IsDir() && !info.Mode().IsRegular() {
			continue
		}
		root := filepath.Clean(word)
		if !info.IsDir() && isSource(root) && !holdsMuchElse(filepath.Dir(root)) {
			root = filepath.Dir(root)
		}
		if !slices.ContainsFunc(roots, func(other string) bool { return folderCovers(other, root) }) {
			roots = append(roots, root)
		}
	}
	return roots
}

// folderCovers reports whether watching folder includes path.
func folderCovers(folder, path string) bool {
	folder, _ = filepath.Abs(folder)
	path, _ = filepath.Abs(path)
	rest, err := filepath.Rel(folder, path)
	return err == nil && (rest == "." || !slices.ContainsFunc(strings.Split(rest, "/"), isGenerated))
}

// isSource reports whether a file's name says that it holds a program, or says how to build one.
func isSource(name string) bool {
	const endings = ".c .cc .clj .cpp .cr .cs .dart .erl .ex .exs .fs .go .gradle .h .hpp .hs .java .jl .js .kt .lua " +
		".mjs .cjs .ml .mod .nim .php .pl .py .rb .rs .scala .sh .swift .toml .ts .zig"
	return slices.Contains(strings.Fields(endings), filepath.Ext(name))
}

// isGenerated reports whether a file or folder is hidden, or belongs to an editor or a build tool.
func isGenerated(name string) bool {
	return strings.HasPrefix(name, ".") || strings.HasPrefix(name, "#") || strings.HasSuffix(name, "~") ||
		slices.Contains([]string{"target", "node_modules", "__pycache__"}, name)
}

// fileState is what scanFiles remembers of a file.
type fileState struct {
	size, modified int64
	checksum       int64 // a checksum; for a file of 1 MiB or more, modified stands in for it
}

// scanFiles returns the state of the files in roots. It reads only those whose size or time differs
// from before.
func scanFiles(roots []string, before map[string]fileState) map[string]fileState {
	files := map[string]fileState{}
	for _, root := range roots {
		root, _ = filepath.EvalSymlinks(root)
		filepath.WalkDir(root, func(name string, d fs.DirEntry, err error) error {
			switch {
			case err != nil:
			case name == root || !isGenerated(d.Name()):
				if info, err := os.Stat(name); err == nil && info.Mode().IsRegular() {
					files[name] = fileStateOf(name, info, before[name])
				}
			case d.IsDir():
				return filepath.SkipDir
			}
			return nil
		})
	}
	return files
}

func fileStateOf(name string, info fs.FileInfo, before fileState) fileState {
	now := fileState{size: info.Size(), modified: info.ModTime().UnixNano()}
	switch {
	case now.size == before.size && now.modified == before.modified:
		return before
	case now.size >= 1<<20:
		now.checksum = now.modified
	default:
		text, _ := os.ReadFile(name)
		now.checksum = int64(crc32.ChecksumIEEE(text))
	}
	return now
}

// changedFiles returns the files that are new, gone or different in content.
func changedFiles(before, now map[string]fileState) (names []string) {
	for name, state := range now {
		if old, ok := before[name]; !ok || old.checksum != state.checksum {
			names = append(names, name)
		}
	}
	for name := range before {
		if _, ok := now[name]; !ok {
			names = append(names, name)
		}
	}
	return names
}
