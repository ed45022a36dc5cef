package shell_test

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/01-map/store"
	"zeyrho/steps/support/shell"
)

// pseudoTerminal returns the person's end of a new terminal, and the program's.
func pseudoTerminal(t *testing.T) (person, program *os.File) {
	fd, err := unix.Open("/dev/ptmx", unix.O_RDWR|unix.O_NOCTTY|unix.O_NONBLOCK|unix.O_CLOEXEC, 0)
	if err != nil {
		t.Skip("this machine has no pseudo-terminals:", err)
	}
	person = os.NewFile(uintptr(fd), "terminal")
	t.Cleanup(func() { person.Close() })
	require.NoError(t, unix.IoctlSetPointerInt(fd, unix.TIOCSPTLCK, 0))
	require.NoError(t, unix.IoctlSetWinsize(fd, unix.TIOCSWINSZ, &unix.Winsize{Row: 24, Col: 80}))
	n, err := unix.IoctlGetUint32(fd, unix.TIOCGPTN)
	require.NoError(t, err)
	program, err = os.OpenFile(fmt.Sprint("/dev/pts/", n), os.O_RDWR|unix.O_NOCTTY, 0)
	require.NoError(t, err)
	t.Cleanup(func() { program.Close() })
	return person, program
}

// unfinished is a Transactional store whose transaction never ends, which the prompt must show.
type unfinished struct{ kv.Store }

func (unfinished) LineFailed(int, string, error) {}
func (unfinished) Unfinished() error             { return errors.New("no commit yet") }

// The test starts itself a second time, on a terminal, to be the shell.
func TestTabCompletesAVerbAndTheArrowBringsBackALine(t *testing.T) {
	if os.Getenv("BE_THE_SHELL") != "" {
		sh := shell.Shell{Store: unfinished{store.Open()}}
		sh.Run(t.Context())
		return
	}
	person, program := pseudoTerminal(t)
	c := exec.CommandContext(t.Context(), os.Args[0], "-test.run", t.Name())
	c.Env = append(os.Environ(), "BE_THE_SHELL=1", "TERM=xterm", "NO_COLOR=1", "XDG_CACHE_HOME="+t.TempDir())
	c.Stdin, c.Stdout, c.SysProcAttr = program, program, &syscall.SysProcAttr{Setsid: true, Setctty: true}
	require.NoError(t, c.Start())

	require.NoError(t, person.SetReadDeadline(time.Now().Add(time.Minute)))
	screen := bufio.NewReader(person)
	await := func(text string) {
		for shown := ""; !strings.HasSuffix(shown, text); {
			r, _, err := screen.ReadRune()
			require.NoError(t, err, "the terminal should show %q, but shows %q", text, shown)
			shown += string(r)
		}
	}
	const up, ctrlD = "\x1b[A", "\x04"
	for _, line := range [][2]string{{"pu\tk v\r", "ok, version 1"}, {up + "\r", "ok, version 2"}, {ctrlD, "\n"}} {
		await("txn> ")
		_, err := person.WriteString(line[0])
		require.NoError(t, err)
		await(line[1])
	}
	require.NoError(t, c.Wait())
}

func TestTheLinesOfAFileAreShownOnlyOnATerminal(t *testing.T) {
	if os.Getenv("BE_THE_SHELL") != "" {
		os.Exit(shell.Shell{Store: store.Open()}.Run(t.Context()))
	}
	const script = "put k v\nget k\n"
	path := filepath.Join(t.TempDir(), "log.txt")
	require.NoError(t, os.WriteFile(path, []byte(script), 0o644))
	file := func() io.Reader {
		f, err := os.Open(path)
		require.NoError(t, err)
		t.Cleanup(func() { f.Close() })
		return f
	}
	run := func(in io.Reader, out io.Writer) {
		c := exec.CommandContext(t.Context(), os.Args[0], "-test.run", t.Name())
		c.Env, c.Stdin, c.Stdout = append(os.Environ(), "BE_THE_SHELL=1"), in, out
		require.NoError(t, c.Run())
	}
	onScreen := func(in io.Reader) string {
		person, program := pseudoTerminal(t)
		run(in, program)
		require.NoError(t, program.Close())
		shown, _ := io.ReadAll(person) // a terminal that was closed ends with an error
		return strings.ReplaceAll(string(shown), "\r", "")
	}

	const answers = "ok, version 1\n\"v\", version 1\n"
	require.Equal(t, "> put k v\nok, version 1\n> get k\n\"v\", version 1\n", onScreen(file()))
	require.Equal(t, answers, onScreen(strings.NewReader(script)))
	var piped strings.Builder
	run(file(), &piped)
	require.Equal(t, answers, piped.String())
}
