package components

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"zeyrho/harness/rig/memdisk"
	"zeyrho/steps/04-journal/disk"
)

// directory does the same to a real directory and to a simulated disk. Crash runs see only the
// simulated one, so what they show holds for a real store only if the two agree.
func directory(r *round) {
	top, err := os.MkdirTemp(r.dir, "dir")
	r.must("making a directory", err)
	defer os.RemoveAll(top)
	r.tell("a real directory")
	dir, err := disk.OpenDir(filepath.Join(top, "not", "there"))
	r.must("opening a directory that does not exist yet", err)
	got, want := &diskUser{Disk: dir}, &diskUser{Disk: memdisk.New()}
	defer got.close()
	for range 100 {
		text, act := drawDiskAction(r)
		r.tell("%s", text)
		r.same(text, got.describe(act(got)), want.describe(act(want)))
	}
}

// drawDiskAction returns something to do with a disk, and its description.
func drawDiskAction(r *round) (text string, act func(*diskUser) error) {
	verb := pick(r, "create", "open", "open", "append", "append", "append", "truncate", "rewrite", "sync", "rename", "remove", "lock")
	name, to, n := pick(r, "a", "b"), pick(r, "a", "b", "c"), r.Int64N(10)
	switch verb {
	case "create":
		return "create " + name, func(u *diskUser) error { return u.use(u.Create(name)) }
	case "open":
		return "open " + name, func(u *diskUser) error { return u.use(u.Open(name)) }
	case "rename":
		return "rename " + name + " to " + to, func(u *diskUser) error {
			u.close() // a renamed file must be opened again
			return u.Rename(name, to)
		}
	case "remove":
		return "remove " + name, func(u *diskUser) error { return u.Remove(name) }
	case "lock":
		return "lock the directory twice, and unlock it", (*diskUser).lockTwice
	case "sync":
		return "sync the open file", func(u *diskUser) error { return u.changeFile(verb, n) }
	}
	return fmt.Sprintf("%s the open file, with %d", verb, n), func(u *diskUser) error { return u.changeFile(verb, n) }
}

// diskUser has at most one file open.
type diskUser struct {
	disk.Disk
	file disk.File
}

func (u *diskUser) close() {
	if u.file != nil {
		u.file.Close()
		u.file = nil
	}
}

// describe puts the error of an action into words, with what can be seen afterwards.
func (u *diskUser) describe(result error) string {
	text := errorKind(result)
	names, err := u.List()
	text += fmt.Sprintf("; the files are [%s] (%s)", strings.Join(names, " "), errorKind(err))
	if u.file == nil {
		return text
	}
	size, noSize := u.file.Size()
	content, err := io.ReadAll(io.NewSectionReader(u.file, 0, size+1))
	return text + fmt.Sprintf("; the open file has %d bytes, %q (%s)", size, content, errorKind(errors.Join(noSize, err)))
}

// changeFile does something to the open file, if there is one. n is a number of bytes, or an offset.
func (u *diskUser) changeFile(verb string, n int64) error {
	if u.file == nil {
		return nil
	}
	size, _ := u.file.Size() // describe reports its error
	switch verb {
	case "append":
		return u.file.Append([]byte("0123456789")[n:])
	case "truncate":
		return u.file.Truncate(min(n, size))
	case "rewrite":
		return u.rewrite(min(n, size))
	}
	return u.file.Sync()
}

func (u *diskUser) use(f disk.File, err error) error {
	if err == nil {
		u.close()
		u.file = f
	}
	return err
}

// rewrite leaves a removed file alone: a real disk finds the file by its name.
func (u *diskUser) rewrite(from int64) error {
	f, ok := u.file.(disk.Rewriter)
	if !ok {
		return errors.New("the file is not a Rewriter")
	}
	if err := u.file.Sync(); err != nil {
		return err
	}
	return f.Rewrite(from)
}

// lockTwice returns the error of the second Lock.
func (u *diskUser) lockTwice() error {
	lock, err := u.Lock()
	if err != nil {
		return fmt.Errorf("the first lock is refused: %v", err)
	}
	defer lock.Close()
	_, err = u.Lock()
	return err
}

// errorKind names an error by what callers may compare it with.
func errorKind(err error) string {
	for _, kind := range []error{fs.ErrExist, fs.ErrNotExist, disk.ErrRemoved, disk.ErrLocked} {
		if errors.Is(err, kind) {
			return kind.Error()
		}
	}
	return failure(err)
}
