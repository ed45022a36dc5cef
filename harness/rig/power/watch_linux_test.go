//go:build amd64 || arm64

package power

import (
	"bufio"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"zeyrho/harness/util/testdir"
)

const programVariable = "POWER_TEST_PROGRAM"

// programs run in a process of their own, in the supply's directory. Each gets the file a, opened.
var programs = map[string]func(a *os.File){
	"nothing":   func(a *os.File) { a.WriteString("new") },
	"fsync":     func(a *os.File) { a.WriteString("new"); a.Sync() },
	"fdatasync": func(a *os.File) { a.WriteString("new"); unix.Fdatasync(int(a.Fd())) },
	"RWF_DSYNC": func(a *os.File) { unix.Pwritev2(int(a.Fd()), [][]byte{[]byte("new")}, 0, unix.RWF_DSYNC) },
	"O_TRUNC":   func(*os.File) { os.WriteFile("a", []byte("new"), 0o600) },
	"O_SYNC": func(*os.File) {
		b, _ := os.OpenFile("b", os.O_WRONLY|os.O_CREATE|os.O_SYNC, 0o600)
		b.WriteString("new")
		os.Rename("b", "a")
		dir, _ := os.Open(".")
		dir.Sync()
	},
	"msync": func(a *os.File) {
		mapped, _ := unix.Mmap(int(a.Fd()), 0, 3, unix.PROT_WRITE, unix.MAP_SHARED)
		copy(mapped, "new")
		unix.Msync(mapped, unix.MS_SYNC)
	},
	"sync_file_range": func(a *os.File) {
		a.WriteString("new")
		unix.SyncFileRange(int(a.Fd()), 0, 0, unix.SYNC_FILE_RANGE_WRITE_AND_WAIT)
	},
	"ftruncate":              func(a *os.File) { a.Truncate(0); a.WriteString("older") },
	"truncate":               func(a *os.File) { os.Truncate("a", 0); a.WriteString("older") },
	"failed ftruncate":       func(*os.File) { readOnly("a", 0).Truncate(0) },
	"fallocate":              func(a *os.File) { unix.Fallocate(int(a.Fd()), 0, 0, 100) },
	"fsync of O_PATH":        func(a *os.File) { a.WriteString("new"); readOnly("a", unix.O_PATH).Sync() },
	"syncfs":                 func(a *os.File) { a.WriteString("new"); unix.Syncfs(int(a.Fd())) },
	"syncfs elsewhere":       func(a *os.File) { a.WriteString("new"); unix.Syncfs(int(readOnly("/proc", 0).Fd())) },
	"unaligned msync":        func(a *os.File) { unix.Msync(mapNew(a, unix.MAP_SHARED)[1:], unix.MS_SYNC) },
	"msync with bad flags":   func(a *os.File) { unix.Msync(mapNew(a, unix.MAP_SHARED), unix.MS_SYNC|unix.MS_ASYNC) },
	"private msync":          func(a *os.File) { unix.Msync(mapNew(a, unix.MAP_PRIVATE), unix.MS_SYNC) },
	"msync of the next page": func(a *os.File) { unix.Msync(mapNew(a, unix.MAP_SHARED)[pageSize:], unix.MS_SYNC) },
	"unused O_DSYNC":         func(a *os.File) { openDSYNC(0); a.WriteString("new") },
	"O_DSYNC and O_APPEND":   func(*os.File) { openDSYNC(os.O_APPEND).WriteString("er") },
	"O_DSYNC, pwrite":        func(*os.File) { openDSYNC(0).WriteAt([]byte("new"), 0) },
	"O_DSYNC, writev":        func(*os.File) { unix.Writev(int(openDSYNC(0).Fd()), [][]byte{[]byte("n"), []byte("ew")}) },
	"O_DSYNC, next page":     func(a *os.File) { a.WriteString("new"); openDSYNC(0).WriteAt([]byte{0}, pageSize) },
	"O_DSYNC, then plain": func(a *os.File) {
		runtime.LockOSThread() // only a thread's own next call shows that its write has returned
		openDSYNC(0).WriteString("new")
		a.WriteString("bad")
	},
	"O_DSYNC, inherited": func(*os.File) {
		child := exec.Command("sh", "-c", "printf new")
		child.Stdout = openDSYNC(0)
		child.Run()
	},
	"refused calls": func(*os.File) {
		for _, number := range []uintptr{unix.SYS_IO_URING_SETUP, unix.SYS_IO_SETUP, unix.SYS_OPENAT2, unix.SYS_IO_SETUP} {
			if _, _, errno := unix.Syscall(number, 0, 0, 0); errno != unix.ENOSYS {
				panic(errno)
			}
		}
	},
	"busy": func(*os.File) {
		dir, _ := os.Open(".")
		for {
			dir.Sync()
			fmt.Println("synced")
		}
	},
}

func readOnly(name string, flag int) *os.File {
	f, _ := os.OpenFile(name, flag, 0)
	return f
}

// openDSYNC opens the file a again, with O_DSYNC.
func openDSYNC(flag int) *os.File {
	f, _ := os.OpenFile("a", os.O_WRONLY|unix.O_DSYNC|flag, 0)
	return f
}

// mapNew writes "new" to a and maps two pages of it.
func mapNew(a *os.File, flag int) []byte {
	a.WriteString("new")
	mapped, _ := unix.Mmap(int(a.Fd()), 0, 2*int(pageSize), unix.PROT_WRITE, flag)
	return mapped
}

func TestMain(m *testing.M) {
	program := programs[os.Getenv(programVariable)]
	if program == nil {
		os.Exit(m.Run())
	}
	a, err := os.OpenFile("a", os.O_RDWR, 0)
	if err != nil {
		panic(err)
	}
	program(a)
}

// command returns the command that runs a program in dir.
func command(t *testing.T, dir, program string) *exec.Cmd {
	if err := Probe(); err != nil {
		t.Skip(err)
	}
	self, err := os.Executable()
	require.NoError(t, err)
	cmd := exec.CommandContext(t.Context(), self)
	cmd.Dir, cmd.Env = dir, append(os.Environ(), programVariable+"="+program)
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
	return cmd
}

// start starts cmd, watched by s.
func start(t *testing.T, s *Supply, cmd *exec.Cmd) {
	started := make(chan error)
	go func() {
		runtime.LockOSThread()
		err := s.Watch()
		if err == nil {
			err = cmd.Start()
		}
		started <- err
	}()
	require.NoError(t, <-started)
}

func TestTheThreadThatStartsAProgramIsNotWatched(t *testing.T) {
	if err := Probe(); err != nil {
		t.Skip(err)
	}
	dir := t.TempDir()
	s, err := New(dir, func() {})
	require.NoError(t, err)
	file, err := os.Create(filepath.Join(dir, "a"))
	require.NoError(t, err)
	defer file.Close()

	synced := make(chan error)
	go func() {
		runtime.LockOSThread()
		synced <- errors.Join(s.Watch(), file.Sync())
	}()
	require.NoError(t, <-synced)
	assert.Zero(t, s.Syncs())
}

func TestEveryWayToSyncIsSeen(t *testing.T) {
	for program, want := range map[string]string{
		"fsync": "new", "fdatasync": "new", "msync": "new", "O_SYNC": "new", "RWF_DSYNC": "new",
		"nothing": "old", "sync_file_range": "old", "O_TRUNC": "", "ftruncate": "", "truncate": "",
		"failed ftruncate": "old", "fallocate": "old", "fsync of O_PATH": "old", "syncfs": "new", "syncfs elsewhere": "old",
		"unaligned msync": "old", "msync with bad flags": "old", "private msync": "old", "msync of the next page": "old",
	} {
		t.Run(program, func(t *testing.T) {
			s, dir := newSupply(t, nil)
			cmd := command(t, dir, program)
			start(t, s, cmd)
			require.NoError(t, cmd.Wait())

			cutPower(t, s)
			assert.Equal(t, files{"a": want}, testdir.Files(t, dir))
		})
	}
}

func TestOnlyTheWritesThroughADescriptorWithODSYNCAreSafe(t *testing.T) {
	for program, want := range map[string]string{
		"unused O_DSYNC": "old", "O_DSYNC, then plain": "new", "O_DSYNC and O_APPEND": "older", "O_DSYNC, pwrite": "new",
		"O_DSYNC, writev": "new", "O_DSYNC, next page": "old", "O_DSYNC, inherited": "new", "RWF_DSYNC": "new", "O_SYNC": "new",
	} {
		t.Run(program, func(t *testing.T) {
			dir := t.TempDir()
			for _, watched := range []bool{false, true} {
				require.NoError(t, os.WriteFile(filepath.Join(dir, "a"), []byte("old"), 0o600))
				s, err := New(dir, nil)
				require.NoError(t, err)
				require.Equal(t, watched, s.WatchesWrites())
				cmd := command(t, dir, program)
				start(t, s, cmd)
				require.NoError(t, cmd.Wait())
				cutPower(t, s)
			}
			assert.Equal(t, want, strings.TrimRight(testdir.Files(t, dir)["a"], "\x00"))
		})
	}
}

func TestARefusedCallIsNamed(t *testing.T) {
	s, dir := newSupply(t, nil)
	cmd := command(t, dir, "refused calls")
	start(t, s, cmd)
	require.NoError(t, cmd.Wait())
	assert.Equal(t, []string{"io_uring_setup", "io_setup", "openat2"}, s.RefusedCalls())
}

func TestAStalledProgramCanBeKilled(t *testing.T) {
	stalled := make(chan struct{})
	s, dir := newSupply(t, func() { close(stalled) })
	s.Stall(NextSync)
	cmd := command(t, dir, "fsync")
	start(t, s, cmd)
	<-stalled
	require.NoError(t, cmd.Process.Kill())
	require.ErrorContains(t, cmd.Wait(), "killed")

	cutPower(t, s)
	assert.Equal(t, files{"a": "old"}, testdir.Files(t, dir))
}

func TestADeathDuringTheSyncOfADirectoryLosesNoFile(t *testing.T) {
	dir := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(dir, "a"), nil, 0o600))
	for i := range 300 { // so that the supply spends most of its time on the list
		require.NoError(t, os.Link(filepath.Join(dir, "a"), filepath.Join(dir, fmt.Sprint(i))))
	}

	for range 20 {
		s, err := New(dir, nil)
		require.NoError(t, err)
		cmd := command(t, dir, "busy")
		cmd.Stdout = nil
		output, err := cmd.StdoutPipe()
		require.NoError(t, err)
		start(t, s, cmd)
		require.True(t, bufio.NewScanner(output).Scan())
		testdir.Files(t, dir) // meanwhile, the next sync begins
		require.NoError(t, cmd.Process.Kill())
		require.ErrorContains(t, cmd.Wait(), "killed")

		losses := cutPower(t, s)
		require.Zero(t, len(losses))
	}
}

// A real sync(2) would wait for every disk of the machine, so this test only reports one.
func TestACallOfSyncMakesEverythingDurable(t *testing.T) {
	s, dir := newSupply(t, nil)
	runScript(t, s, dir, "append b x")
	how, err := s.inspectCall(call{number: unix.SYS_SYNC, arch: arch}, nil)
	require.NoError(t, err)
	assert.Equal(t, carriedOut, how)
	cutPower(t, s)
	assert.Equal(t, files{"a": "old", "b": "x"}, testdir.Files(t, dir))
}

func TestAProgramOfAnotherArchitectureIsNotJudged(t *testing.T) {
	s, _ := newSupply(t, nil)
	_, err := s.inspectCall(call{arch: unix.AUDIT_ARCH_I386}, nil)
	require.NoError(t, err)
	_, err = s.CutPower()
	assert.ErrorContains(t, err, "another architecture")
}
