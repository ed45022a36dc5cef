package components

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"zeyrho/harness/simdisk"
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
	got, want := &diskUser{Disk: dir}, &diskUser{Disk: simdisk.New()}
	defer got.close()
	for range 100 {
		a := diskAction{
			verb: pick(r, "create", "open", "open", "append", "append", "append", "truncate", "rewrite", "sync", "rename", "remove", "lock"),
			name: pick(r, "a", "b"), to: pick(r, "a", "b", "c"), n: r.Int64N(10),
		}
		r.tell("%v", a)
		r.same(a.String(), got.do(a), want.do(a))
	}
}

type diskAction struct {
	verb, name, to string
	n              int64 // a number of bytes, or an offset
}

func (a diskAction) String() string {
	switch a.verb {
	case "create", "open", "remove":
		return a.verb + " " + a.name
	case "rename":
		return "rename " + a.name + " to " + a.to
	case "lock":
		return "lock the directory twice, and unlock it"
	case "sync":
		return "sync the open file"
	}
	return fmt.Sprintf("%s the open file, with %d", a.verb, a.n)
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

// do carries out an action, and describes its error and what can be seen afterwards.
func (u *diskUser) do(a diskAction) string {
	text := errorKind(u.act(a))
	names, err := u.List()
	text += fmt.Sprintf("; the files are [%s] (%s)", strings.Join(names, " "), errorKind(err))
	if u.file == nil {
		return text
	}
	size, noSize := u.file.Size()
	content, err := io.ReadAll(io.NewSectionReader(u.file, 0, size+1))
	return text + fmt.Sprintf("; the open file has %d bytes, %q (%s)", size, content, errorKind(errors.Join(noSize, err)))
}

func (u *diskUser) act(a diskAction) error {
	switch a.verb {
	case "create":
		return u.use(u.Create(a.name))
	case "open":
		return u.use(u.Open(a.name))
	case "rename":
		u.close() // a renamed file must be opened again
		return u.Rename(a.name, a.to)
	case "remove":
		return u.Remove(a.name)
	case "lock":
		return u.lockTwice()
	}
	if u.file == nil {
		return nil
	}
	size, _ := u.file.Size() // do reports its error
	switch a.verb {
	case "append":
		return u.file.Append([]byte("0123456789")[a.n:])
	case "truncate":
		return u.file.Truncate(min(a.n, size))
	case "rewrite":
		return u.rewrite(min(a.n, size))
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
