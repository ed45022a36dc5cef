package power

import (
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
)

// This file records the names of files. The calls that change them are not reported, since a signal could then make
// them fail. So a look lists the directory, and a nameWatcher says by which steps it has come to be that way.

// nameTable holds every name below the root.
type nameTable map[fileName]*recordedFile

// nameEvent is one call's change to the names. A creation has no from, and a removal no to.
type nameEvent struct {
	from, to fileName
	move     uint32 // identifies a rename, and is 0 otherwise. A rename with no to leads into a directory that is not watched
}

// readNames returns the names after each change since the last look. The last table is the present one.
// It returns none if the watcher has seen no change, as before most calls.
func (r *recorder) readNames() ([]nameTable, error) {
	events := r.watcher.appendEvents(nil)
	if isUnchanged := r.watcher != nil && r.names != nil && len(events) == 0; isUnchanged {
		return nil, nil
	}
	for previous := r.names; ; { // another thread's rename may be under way, which one list could show half done
		now := nameTable{}
		if err := r.list(rootDir, "", now); err != nil {
			return nil, err
		}
		known := len(events)
		events = r.watcher.appendEvents(events)
		if len(events) == known && maps.Equal(now, previous) {
			return append(stepsBetween(r.names, now, events), now), nil
		}
		previous = now
	}
}

func (r *recorder) list(dir fileNumber, dirPath string, names nameTable) error {
	entries, err := os.ReadDir(filepath.Join(r.root, dirPath))
	if err != nil {
		return ignoreGone(err)
	}
	for _, entry := range entries {
		path := filepath.Join(dirPath, entry.Name())
		if entry.Type()&fs.ModeSymlink != 0 {
			return fmt.Errorf("%s is a symbolic link, which the harness cannot record", path)
		}
		f, err := r.find(filepath.Join(r.root, path))
		if f != nil {
			names[fileName{dir, entry.Name()}] = f
			if f.mode.IsDir() {
				if err = r.watcher.add(f); err == nil {
					err = r.list(f.number, path, names)
				}
			}
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// stepsBetween returns the names after each of the events that lead from before to now. If the events do not
// explain that, it returns nil, so that everything counts as one atomic change. Two names that were swapped are such a case.
func stepsBetween(before, now nameTable, events []nameEvent) (steps []nameTable) {
	var none fileName
	names := before
	for i, e := range events {
		f := names[e.from]
		if e.from == none {
			f = fileAfter(events[i+1:], e.to, now)
		}
		if e.move != 0 && (e.to == none || f == nil) {
			return nil
		}
		next := nameTable{}
		maps.Copy(next, names)
		delete(next, e.from)
		if e.to != none && f != nil {
			next[e.to] = f
		}
		names, steps = next, append(steps, next)
	}

	unexplained := func(e nameEvent) bool { return names[e.from] != now[e.from] || names[e.to] != now[e.to] }
	if slices.ContainsFunc(events, unexplained) {
		return nil
	}
	return steps
}

// fileAfter follows a name through events, and returns its file. It returns nil if that is gone.
func fileAfter(events []nameEvent, name fileName, now nameTable) *recordedFile {
	for _, e := range events {
		if e.from == name {
			name = e.to
		} else if e.to == name {
			return nil
		}
		if name == (fileName{}) {
			return nil
		}
	}
	return now[name]
}

// withNewDirectories returns names, plus those directories of later that have not been seen before.
func (names nameTable) withNewDirectories(later nameTable) nameTable {
	all := nameTable{}
	maps.Copy(all, names)
	for name, f := range later {
		if f.mode.IsDir() && f.path == "" && names[name] == nil {
			all[name] = f
		}
	}
	return all
}

// paths returns a path from the root for every file.
func (names nameTable) paths() map[*recordedFile]string {
	paths := map[*recordedFile]string{}
	var descend func(dir fileNumber, dirPath string)
	descend = func(dir fileNumber, dirPath string) {
		for name, f := range names {
			if name.Dir != dir {
				continue
			}
			isNew := paths[f] == ""
			paths[f] = max(paths[f], filepath.Join(dirPath, name.Name))
			if f.mode.IsDir() && isNew {
				descend(f.number, paths[f])
			}
		}
	}
	descend(rootDir, "")
	return paths
}

// recordNames records how names differ from r.names, and what the files that had none hold.
func (r *recorder) recordNames(names nameTable) {
	if maps.Equal(names, r.names) {
		return
	}
	c := change{Kind: namesChanged}
	for name, f := range r.names {
		if names[name] == nil {
			c.Names = append(c.Names, nameChange{fileName: name})
			c.Path, c.Text = f.path, "the removal of "+f.quoted()
		}
	}
	moves, paths := c.Names != nil, names.paths()
	var arrivals []*recordedFile
	for name, f := range names {
		if r.names[name] == f {
			continue
		}
		c.Names = append(c.Names, nameChange{name, f.number, f.mode, f.path == ""})
		c.Path, c.Text = paths[f], fmt.Sprintf("the creation of `%s`", paths[f])
		if moves && f.path != "" {
			c.Text = fmt.Sprintf("the rename of %s to `%s`", f.quoted(), paths[f])
		}
		if f.path == "" {
			f.unread, arrivals = []byteRange{wholeFile}, append(arrivals, f)
		}
	}

	r.names = names
	for f, path := range paths {
		f.path = path
	}
	r.record(c)
	r.recordEach(arrivals)
}
