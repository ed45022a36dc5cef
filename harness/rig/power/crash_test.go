//go:build linux && (amd64 || arm64)

package power

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/rig/cause"
)

func syncPath(path string) { readOnly(path, 0).Sync() }

func init() {
	maps.Copy(programs, map[string]func(*os.File){
		"replace": func(*os.File) {
			os.WriteFile("a.new", []byte("newer"), 0o600)
			syncPath("a.new")
			os.Rename("a.new", "a")
			syncPath(".")
		},
		"replace unsynced": func(*os.File) {
			os.WriteFile("a.new", []byte("newer"), 0o600)
			os.Rename("a.new", "a")
			syncPath(".")
		},
		"remove first": func(*os.File) {
			os.WriteFile("b", []byte("b"), 0o600)
			syncPath("b")
			os.Remove("a")
			os.Rename("b", "a")
		},
		"rotate": func(*os.File) {
			os.Rename("a", "b")
			os.WriteFile("a", nil, 0o600)
		},
		"two names": func(*os.File) {
			os.WriteFile("b", nil, 0o600)
			os.Remove("a")
		},
		"long append": func(a *os.File) { a.WriteAt([]byte(strings.Repeat("x", 1021)), 3) },
		"two appends": func(a *os.File) {
			a.WriteAt([]byte(strings.Repeat("x", 1021)), 3)
			a.WriteAt([]byte("yy"), 1024)
		},
		"truncate and append": func(a *os.File) {
			a.WriteString(strings.Repeat("o", 1536))
			a.Sync()
			a.Truncate(512)
			a.WriteAt([]byte(strings.Repeat("n", 512)), 512)
		},
		"move in": func(*os.File) {
			os.WriteFile("../outside", []byte("new"), 0o600)
			syncPath("../outside")
			os.Rename("../outside", "a")
			syncPath(".")
		},
		"rename a directory": func(*os.File) {
			os.Mkdir("d.tmp", 0o700)
			os.Link("a", "d.tmp/b")
			syncPath("d.tmp")
			os.Rename("d.tmp", "d")
		},
		"write during a sync": func(a *os.File) {
			a.WriteString("new")
			time.AfterFunc(slowSync/4, func() { a.WriteString("er") })
			a.Sync()
		},
		"symlink": func(*os.File) { os.Symlink("a", "b") },
	})
}

const slowSync = 400 * time.Millisecond

// record runs a program and returns its recording.
func record(t *testing.T, program string, syncDelay time.Duration) (*Recording, error) {
	return recordWith(t, program, func(s *Supply) { s.SlowSyncs(syncDelay) })
}

// recordWith is like record, with a supply that prepare has changed.
func recordWith(t *testing.T, program string, prepare func(*Supply)) (*Recording, error) {
	s, dir := newSupply(t, nil)
	path := filepath.Join(t.TempDir(), "recording")
	require.NoError(t, s.Record(path))
	if w := s.recorder.watcher; w != nil {
		defer syscall.Close(w.fd) // a user has only a few
	}
	prepare(s)
	cmd := command(t, dir, program)
	start(t, s, cmd)
	require.NoError(t, cmd.Wait())
	s.Flush()
	r := NewRecording(path)
	return r, r.Update()
}

// crashesOf returns the first crash for each image that a program can leave, by its description.
func crashesOf(t *testing.T, program string) map[string]Crash {
	r, err := record(t, program, 0)
	require.NoError(t, err)
	all := map[string]Crash{}
	hashes := map[uint64]bool{}
	for c := range r.Crashes(rand.New(rand.NewPCG(1, 1))) {
		if !hashes[c.Hash()] {
			hashes[c.Hash()] = true
			all[describeImage(t, c.Image)] = c
		}
	}
	require.Len(t, all, len(hashes), "equal images have equal hashes")
	return all
}

// describeImage restores an image and lists its files. A long run of one byte is written as x*512, and a zero as 0.
func describeImage(t *testing.T, im Image) string {
	dir := t.TempDir()
	require.NoError(t, im.Restore(dir))
	var all []string
	require.NoError(t, filepath.WalkDir(dir, func(path string, entry os.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		data, err := os.ReadFile(path)
		text := path[len(dir)+1:] + "="
		for rest := strings.ReplaceAll(string(data), "\x00", "0"); rest != ""; {
			run := len(rest) - len(strings.TrimLeft(rest, rest[:1]))
			if run > 5 {
				text += fmt.Sprintf("[%c*%d]", rest[0], run)
			} else {
				text += rest[:run]
			}
			rest = rest[run:]
		}
		all = append(all, text)
		return err
	}))
	return strings.Join(all, " ")
}

func TestWhatAPowerFailureBetweenTwoCallsMayLeave(t *testing.T) {
	for program, want := range map[string][]string{
		"replace":            {"a=old", "a=old a.new=", "a=old a.new=ne", "a=old a.new=new", "a=old a.new=newe", "a=old a.new=00000", "a=old a.new=newer", "a=newer"},
		"remove first":       {"a=old", "a=old b=", "a=old b=b", "", "b=b", "a=b"},
		"rotate":             {"a=old", "b=old", "a= b=old"},
		"two names":          {"a=old", "a=old b=", "b=", ""},
		"move in":            {"a=old", "a=new"},
		"rename a directory": {"a=old", "a=old", "a=old d.tmp/b=old", "a=old d/b=old"},
		"long append": {
			"a=old", "a=oldxxx", "a=old[x*510]", "a=old[x*1020]", "a=old[x*1021]", "a=old[0*1021]", "a=old[0*509][x*512]", "a=old[x*509][0*512]",
		},
	} {
		t.Run(program, func(t *testing.T) {
			r, err := record(t, program, 0)
			require.NoError(t, err)
			got := map[uint64]string{}
			for c := range r.Crashes(rand.New(rand.NewPCG(1, 1))) {
				got[c.Hash()] = describeImage(t, c.Image)
			}
			assert.ElementsMatch(t, want, slices.Collect(maps.Values(got)))
		})
	}
}

func TestZerosBeginOnlyWhereAWriteOrASectorBegins(t *testing.T) {
	images := slices.Collect(maps.Keys(crashesOf(t, "two appends")))
	withSecond := slices.DeleteFunc(images, func(image string) bool { return !strings.HasSuffix(image, "yy") })
	assert.ElementsMatch(t, []string{"a=old[x*1021]yy", "a=old[0*1021]yy", "a=old[0*509][x*512]yy", "a=old[x*509][0*512]yy"}, withSecond)
}

func TestACrashNamesItsCallsAndItsLosses(t *testing.T) {
	for _, c := range []struct {
		program, image, when string
		losses               []Loss
	}{
		{"replace", "a=newer", "after the rename of `a.new` to `a`, before its directory was synced", nil},
		{"replace", "a=old a.new=ne", "after a write to `a.new`, before that file was synced", []Loss{{cause.LostTemporary, "a write to `a.new` was torn after 2 of its 5 bytes"}}},
		{"remove first", "b=b", "after the removal of `a`, before the rename of `b` to `a`", nil},
		{"replace unsynced", "a=", "after the rename of `a.new` to `a`, before its directory was synced", []Loss{{cause.LostContents, "a write to `a.new` was lost"}}},
		{"O_TRUNC", "a=000", "after a write to `a`", []Loss{{cause.LostByRewrite, "a write to `a` left 3 zeros: the file has grown, but got none of the bytes"}}},
		{"two names", "", "after the removal of `a`", []Loss{{cause.LostName, "the creation of `b` was lost"}}},
		{"truncate and append", "a=[o*512][n*512][o*512]", "after a write to `a`", []Loss{{cause.LostTruncation, "the truncation of `a` was lost"}}},
	} {
		t.Run(c.program, func(t *testing.T) {
			all := crashesOf(t, c.program)
			require.Contains(t, slices.Collect(maps.Keys(all)), c.image)
			assert.Equal(t, c.when, all[c.image].When)
			assert.Equal(t, c.losses, all[c.image].Losses)
		})
	}
}

func TestARecordingSeesEveryWayToSync(t *testing.T) {
	for program, want := range map[string]string{
		"fsync": "new", "fdatasync": "new", "msync": "new", "syncfs": "new", "O_SYNC": "new", "RWF_DSYNC": "new", "move in": "new",
		"O_DSYNC, then plain": "new", "O_DSYNC and O_APPEND": "older", "O_DSYNC, inherited": "new",
		"nothing": "old", "sync_file_range": "old", "fsync of O_PATH": "old", "private msync": "old", "unused O_DSYNC": "old",
	} {
		t.Run(program, func(t *testing.T) {
			r, err := record(t, program, 0)
			require.NoError(t, err)
			assert.Equal(t, "a="+want, describeImage(t, r.Durable().Image))
		})
	}
}

func TestASyncCoversOnlyWhatWasWrittenBeforeItBegan(t *testing.T) {
	r, err := record(t, "write during a sync", slowSync)
	require.NoError(t, err)
	assert.Equal(t, "a=new", describeImage(t, r.Durable().Image))
}

func TestARecordingSaysWhatItCannotRecord(t *testing.T) {
	_, err := record(t, "symlink", 0)
	assert.ErrorContains(t, err, "b is a symbolic link")
}
