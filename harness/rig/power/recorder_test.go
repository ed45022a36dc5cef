//go:build linux && (amd64 || arm64)

package power

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"runtime"
	"slices"
	"sync"
	"testing"
	"unsafe"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"zeyrho/harness/util/procfs"
)

// The program "fill" writes that many pieces of that size.
const pieces, pieceSize = 1024, 4096

func init() {
	maps.Copy(programs, map[string]func(*os.File){
		"swap": func(*os.File) {
			os.WriteFile("b", []byte("b"), 0o600)
			unix.Syncfs(int(readOnly(".", 0).Fd()))
			unix.Renameat2(unix.AT_FDCWD, "a", unix.AT_FDCWD, "b", unix.RENAME_EXCHANGE)
		},
		"count in a mapped file": func(a *os.File) {
			os.WriteFile("b", []byte("1"), 0o600)
			syncPath("b")
			syncPath(".")
			b, _ := os.OpenFile("b", os.O_RDWR, 0)
			count, _ := unix.Mmap(int(b.Fd()), 0, 1, unix.PROT_WRITE, unix.MAP_SHARED)
			count[0] = '2'
			a.WriteString("new")
			a.Sync()
			unix.Msync(count, unix.MS_SYNC)
		},
		"move into a new directory": func(*os.File) {
			os.Mkdir("d", 0o700)
			os.Rename("a", "d/a")
		},
		"rename among signals": func(*os.File) {
			interruptConstantly()
			for range 200 {
				if err := errors.Join(unix.Mkdir("d", 0o700), unix.Link("a", "b"), unix.Rename("b", "c"), unix.Unlink("c"), unix.Rmdir("d")); err != nil {
					panic(err)
				}
			}
		},
		"fill": func(a *os.File) {
			for range pieces {
				a.Write(bytes.Repeat([]byte("x"), pieceSize))
			}
			a.Sync()
		},
		"another thread overwrites": func(a *os.File) {
			awaitSleep(inOwnThread(func() { openDSYNC(0).WriteString("new") }, func() { select {} }))
			a.WriteString("bad")
		},
		"another thread appends": func(*os.File) {
			inOwnThread(func() { openDSYNC(os.O_APPEND).WriteString("er") }, spin)
			readOnly("a", os.O_WRONLY|os.O_APPEND).WriteString("bad")
		},
		"threads append at once": func(*os.File) {
			var all sync.WaitGroup
			for range 8 {
				all.Go(func() { inOwnThread(func() { openDSYNC(os.O_APPEND).WriteString("x") }, func() { select {} }) })
			}
			all.Wait()
		},
	})
}

// interruptConstantly has the calling thread get one signal after another, whose handler lacks SA_RESTART.
func interruptConstantly() {
	const saRestart, maskSize = 0x10000000, 8
	var action struct{ handler, flags, restorer, mask uint64 }
	unix.RawSyscall6(unix.SYS_RT_SIGACTION, uintptr(unix.SIGURG), 0, uintptr(unsafe.Pointer(&action)), maskSize, 0, 0)
	action.flags &^= saRestart
	unix.RawSyscall6(unix.SYS_RT_SIGACTION, uintptr(unix.SIGURG), uintptr(unsafe.Pointer(&action)), 0, maskSize, 0, 0)

	runtime.LockOSThread()
	go func(thread int) {
		for unix.Tgkill(os.Getpid(), thread, unix.SIGURG) == nil {
			unix.Nanosleep(&unix.Timespec{Nsec: 1000}, nil)
		}
	}(unix.Gettid())
}

// inOwnThread has a new thread call first and then rest. It returns that thread once first has returned.
func inOwnThread(first, rest func()) (thread int) {
	runtime.LockOSThread()
	done := make(chan int)
	go func() {
		runtime.LockOSThread()
		first()
		done <- unix.Gettid()
		rest()
	}()
	return <-done
}

func spin() {
	for {
		unix.Getppid()
	}
}

// awaitSleep waits until a thread of this process sleeps.
func awaitSleep(thread int) {
	for number := 0; number != unix.SYS_FUTEX; runtime.Gosched() {
		text, _ := procfs.Read(fmt.Sprintf("/proc/self/task/%d/syscall", thread))
		fmt.Sscan(text, &number)
	}
}

func TestASignalInterruptsNoChangeOfAName(t *testing.T) {
	_, err := recordWith(t, "rename among signals", func(s *Supply) {
		if s.recorder.watcher == nil {
			t.Skip("this user has no inotify instance left")
		}
	})
	require.NoError(t, err)
}

func TestARenameIsNeverRecordedInHalves(t *testing.T) {
	r, err := record(t, "move into a new directory", 0)
	require.NoError(t, err)
	for c := range r.Crashes(rand.New(rand.NewPCG(1, 1))) {
		assert.NotEmpty(t, describeImage(t, c.Image), "the file must have one of its names")
	}

	r, err = record(t, "swap", 0)
	require.NoError(t, err)
	last := r.changes[r.Len()-1]
	assert.Len(t, last.Names, 2)
	assert.Equal(t, synced, r.changes[r.Len()-2].Kind)
}

func TestWithoutAWatcherEachChangeOfANameIsStillRecorded(t *testing.T) {
	r, err := recordWith(t, "remove first", func(s *Supply) { s.recorder.watcher = nil })
	require.NoError(t, err)
	assert.True(t, slices.ContainsFunc(r.changes, func(c change) bool { return c.Text == "the removal of `a`" }))
}

// bytesRead returns how much this process has read so far.
func bytesRead(t *testing.T) (n int) {
	text, err := procfs.Read("/proc/self/io")
	if err != nil {
		t.Skip(err)
	}
	_, err = fmt.Sscanf(text, "rchar: %d", &n)
	require.NoError(t, err)
	return n
}

func TestFillingAFileCostsInProportionToItsSize(t *testing.T) {
	before := bytesRead(t)
	r, err := record(t, "fill", 0)
	require.NoError(t, err)
	assert.Less(t, bytesRead(t)-before, 10*pieces*pieceSize)
	assert.Less(t, r.Len(), maxSeparateWrites+20, "each change is a moment for a power failure")
	assert.Equal(t, fmt.Sprintf("a=[x*%d]", pieces*pieceSize), describeImage(t, r.Durable().Image))
}

func TestAWriteWithODSYNCMakesNoLaterWriteOfAnotherThreadDurable(t *testing.T) {
	for program, want := range map[string]string{
		"another thread overwrites": "a=new", "another thread appends": "a=older", "threads append at once": "a=old[x*8]",
	} {
		t.Run(program, func(t *testing.T) {
			r, err := record(t, program, 0)
			require.NoError(t, err)
			assert.Equal(t, want, describeImage(t, r.Durable().Image))
		})
	}
}

func TestARenameDoesNotLastBecauseItsDirectoryIsNew(t *testing.T) {
	r, err := record(t, "move into a new directory", 0)
	require.NoError(t, err)
	for _, c := range r.changes {
		assert.True(t, !c.createsDirectory() || len(c.Names) == 1, c.Text)
	}
}

func TestAWriteToAMappedFileMayOvertakeTheSyncOfAnother(t *testing.T) {
	assert.Contains(t, crashesOf(t, "count in a mapped file"), "a=old b=2")
}
