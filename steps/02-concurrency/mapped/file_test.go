package mapped_test

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/02-concurrency/mapped"
)

// written returns the path of a closed file with two commands in it.
func written(t *testing.T) string {
	path := someFile(t)
	s := open(t, path, 1<<16)
	do(t, s, kv.Put("a", []byte("1")))
	do(t, s, kv.Put("b", []byte("2")))
	must(t, s.Close())
	return path
}

// change overwrites bytes of a file.
func change(t *testing.T, path string, at int64, b ...byte) {
	f, err := os.OpenFile(path, os.O_RDWR, 0)
	must(t, err)
	defer f.Close()
	_, err = f.WriteAt(b, at)
	must(t, err)
}

func TestASpoiltFileIsRefusedForWhatItIs(t *testing.T) {
	for _, spoilt := range []struct {
		how   string
		spoil func(t *testing.T, path string)
		want  error
		says  string
	}{
		{"empty", cutTo(0), mapped.ErrForeign, "another name"},
		{"something else", func(t *testing.T, p string) {
			must(t, os.WriteFile(p, make([]byte, 1<<16), 0o600))
		}, mapped.ErrForeign, "another name"},
		{"a text", func(t *testing.T, p string) {
			must(t, os.WriteFile(p, []byte("dear diary"), 0o600))
		}, mapped.ErrForeign, "another name"},
		{"a later format", func(t *testing.T, p string) { change(t, p, 8, 2) }, mapped.ErrFormat, "format is 2"},
		{"cut inside the header", cutTo(100), mapped.ErrCutShort, "100 bytes"},
		{"cut by a byte", cutTo(1<<16 - 1), mapped.ErrCutShort, "65535 bytes, but was created with 65536"},
		{"longer", cutTo(1<<16 + 1), mapped.ErrDamaged, "65537 bytes, but was created with 65536"},
		{"a damaged header", func(t *testing.T, p string) { change(t, p, 17, 9) }, mapped.ErrDamaged, "header"},
		{"a damaged command", func(t *testing.T, p string) { change(t, p, 4096+20, 0xee) }, mapped.ErrDamaged, "entry 1, at byte 0"},
		{"no commands where some are published", func(t *testing.T, p string) {
			change(t, p, 4096, make([]byte, 4096)...)
		}, mapped.ErrDamaged, "entry 1, at byte 0"},
		{"an impossible length", func(t *testing.T, p string) {
			change(t, p, 1024, 255, 255, 255, 255, 255, 255, 255, 255)
		}, mapped.ErrDamaged, "published length"},
	} {
		t.Run(spoilt.how, func(t *testing.T) {
			path := written(t)
			spoilt.spoil(t, path)
			before, err := os.ReadFile(path)
			must(t, err)

			_, err = mapped.Open(path, 0)
			if !errors.Is(err, spoilt.want) {
				t.Errorf("Open: got error %v, want %v", err, spoilt.want)
			}
			wantAdvice(t, "Open", err, spoilt.says)
			wantAdvice(t, "Open", err, path)

			after, err := os.ReadFile(path)
			must(t, err)
			if !bytes.Equal(after, before) {
				t.Errorf("Open has changed the file, which had %d bytes and now has %d: a refused file is left as it was", len(before), len(after))
			}
		})
	}
}

func cutTo(size int64) func(*testing.T, string) {
	return func(t *testing.T, path string) { must(t, os.Truncate(path, size)) }
}

// Damage to a file that is in use is noticed, too, as long as the file keeps its
// length.
func TestDamageToAFileInUseIsFoundOut(t *testing.T) {
	path := someFile(t)
	mine, yours := open(t, path, 1<<16), open(t, path, 1<<16)
	do(t, mine, kv.Put("a", []byte("1")))
	wantValue(t, yours, "a", "1")
	do(t, mine, kv.Put("a", []byte("2")))
	used, _, err := mine.Used()
	must(t, err)
	change(t, path, 4096+int64(used)/2+20, 0xee)

	if _, err := yours.Get(t.Context(), "a"); !errors.Is(err, mapped.ErrDamaged) {
		t.Errorf("Get from a damaged file: got error %v, want ErrDamaged", err)
	}
	if _, err := yours.Scan(t.Context(), kv.Range{}); !errors.Is(err, mapped.ErrDamaged) {
		t.Errorf("Scan of a damaged file: got error %v, want ErrDamaged", err)
	}
	_, err = yours.Do(t.Context(), kv.Put("a", []byte("3")))
	if !errors.Is(err, mapped.ErrDamaged) {
		t.Errorf("a put into a damaged file: got error %v, want ErrDamaged", err)
	}
	if errors.Is(err, kv.ErrUnknown) {
		t.Errorf("a put into a damaged file: got error %v, which must not wrap ErrUnknown", err)
	}
}

func TestAFileThatIsCutShortInUseIsAnErrorAndNoCrash(t *testing.T) {
	path := filepath.Join(t.TempDir(), "x.kv")
	s, err := mapped.Open(path, 0)
	must(t, err)
	defer s.Close()
	if _, err := s.Do(t.Context(), kv.Put("k", []byte("v"))); err != nil {
		t.Fatalf("a put before the file is cut: %v", err)
	}
	must(t, os.Truncate(path, 0))
	if _, err := s.Get(t.Context(), "k"); !errors.Is(err, mapped.ErrCutShort) {
		t.Fatalf("Get from a file that was cut: got error %v, want ErrCutShort", err)
	}
	if _, err := s.Do(t.Context(), kv.Put("k", []byte("v"))); !errors.Is(err, mapped.ErrCutShort) {
		t.Fatalf("a put into a file that was cut: got error %v, want ErrCutShort", err)
	}
}

func TestAFileThatIsRemovedInUseTakesNoMoreWrites(t *testing.T) {
	path := filepath.Join(t.TempDir(), "x.kv")
	s, err := mapped.Open(path, 0)
	must(t, err)
	defer s.Close()
	must(t, os.Remove(path))
	if _, err := s.Do(t.Context(), kv.Put("k", []byte("v"))); !errors.Is(err, mapped.ErrRemoved) {
		t.Fatalf("a put into a file that was removed: got error %v, want ErrRemoved", err)
	}
}

func TestASizeOutOfRangeIsRefused(t *testing.T) {
	path := someFile(t)
	for _, size := range []int64{-1, 1, mapped.MinSize - 1, mapped.MaxSize + 1} {
		_, err := mapped.Open(path, size)
		if !errors.Is(err, mapped.ErrSize) {
			t.Errorf("Open with a size of %d: got error %v, want ErrSize", size, err)
		}
		wantAdvice(t, fmt.Sprint("Open with a size of ", size), err, "choose 8192 to")
	}
	if _, err := os.Lstat(path); err == nil {
		t.Errorf("Open has refused every size, but has created %s", path)
	}
}

func TestADirectoryIsNotAFile(t *testing.T) {
	_, err := mapped.Open(t.TempDir(), 0)
	if !errors.Is(err, mapped.ErrForeign) {
		t.Errorf("Open of a directory: got error %v, want ErrForeign", err)
	}
	wantAdvice(t, "Open of a directory", err, "directory")
}

func TestADirectoryThatIsMissingIsNamed(t *testing.T) {
	_, err := mapped.Open(filepath.Join(t.TempDir(), "no", "such.kv"), 0)
	if !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("Open in a missing directory: got error %v, want fs.ErrNotExist", err)
	}
	wantAdvice(t, "Open in a missing directory", err, "directory must exist")
}

func TestANewFileIsWhole(t *testing.T) {
	path := someFile(t)
	open(t, path, 1<<20+1)
	b, err := os.ReadFile(path)
	must(t, err)
	if len(b) != 1<<20+1 {
		t.Errorf("the new file has %d bytes, want %d", len(b), 1<<20+1)
	}
	if got := string(b[:8]); got != "zeyrho02" {
		t.Errorf("the new file begins with %q, want %q", got, "zeyrho02")
	}
	if got := binary.LittleEndian.Uint64(b[16:]); got != 1<<20+1 {
		t.Errorf("the header gives the size as %d, want %d", got, 1<<20+1)
	}
	if log, zeros := b[4096:], make([]byte, 1<<20+1-4096); !bytes.Equal(log, zeros) {
		t.Errorf("after the header come %d bytes, %d of them zeros, want %d zeros", len(log), bytes.Count(log, []byte{0}), len(zeros))
	}
	left, err := os.ReadDir(filepath.Dir(path))
	must(t, err)
	if len(left) != 1 {
		t.Errorf("the directory holds %v, want the new file and nothing else", left)
	}
}

// A hole in the file would become a SIGBUS on a full disk. File systems count blocks
// differently, so the test compares it with a file whose zeros were definitely written.
func TestANewFileHasNoHoles(t *testing.T) {
	path := someFile(t)
	open(t, path, 1<<20)
	must(t, os.WriteFile(path+".zeros", make([]byte, 1<<20), 0o600))
	if got, want := blocks(t, path), blocks(t, path+".zeros"); got < want {
		t.Errorf("the new file takes %d blocks, want at least the %d of a file of written zeros", got, want)
	}
}

func blocks(t *testing.T, path string) int64 {
	var info syscall.Stat_t
	must(t, syscall.Stat(path, &info))
	return info.Blocks
}
