package real

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"runtime"
	"strings"
	"syscall"
	"time"
)

// A subreaper is a process between the harness and a program that may start others. It adopts their
// orphans, so the program is exactly the subreaper's descendants, whatever groups and sessions they
// form. It has two pipes to the harness, at these file descriptors.
const (
	// Nothing is ever sent on the lifeline. The harness closes it to have the program killed, and
	// the system closes it if the harness dies.
	lifelineFD = 3
	// The subreaper reports two numbers: the pid of the program's first process, or 0 if it could not
	// be started; and, once every process is gone, the first one's wait status.
	reportsFD = 4
)

// cannotStart is the wait status of a program that could not be started: exit status 127, as in a
// shell.
const cannotStart syscall.WaitStatus = 127 << 8

// Keep is the whole work of a subreaper; see Spec.Keeper. It runs command until its first process
// ends, the harness lets go or ctx ends. Then it kills every descendant and waits for them all.
func Keep(ctx context.Context, command []string) error {
	if len(command) == 0 || !isPipe(lifelineFD) || !isPipe(reportsFD) {
		return errors.New("only the harness itself can start a keeper")
	}
	restoreProcessors()
	syscall.CloseOnExec(lifelineFD)
	syscall.CloseOnExec(reportsFD)
	lifeline, reports := os.NewFile(lifelineFD, "lifeline"), os.NewFile(reportsFD, "reports")
	if err := adoptOrphans(); err != nil {
		return fmt.Errorf("adopt orphans: %w", err)
	}
	if err := leaveTerminal(); err != nil {
		return fmt.Errorf("leave the terminal: %w", err)
	}
	exits := make(chan os.Signal, 1)
	signal.Notify(exits, syscall.SIGCHLD)
	defer signal.Stop(exits)

	runtime.LockOSThread() // never unlocked: see World.starter
	cmd := exec.Command(command[0], command[1:]...)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = os.Stdin, os.Stdout, os.Stderr
	cmd.SysProcAttr = attributes()
	cutPower, err := startWatched(cmd)
	if err != nil {
		fmt.Fprintln(os.Stderr, explainStart(cmd.Path, err))
		fmt.Fprintln(reports, 0, uint32(cannotStart))
		return nil
	}
	k := &subreaper{first: cmd.Process.Pid}
	fmt.Fprintln(reports, k.first)

	ctx, letGo := context.WithCancel(ctx)
	defer letGo()
	go func() {
		io.Copy(io.Discard, lifeline)
		letGo()
	}()
	for !k.firstEnded && ctx.Err() == nil {
		select {
		case <-exits:
			k.reap()
		case <-ctx.Done():
		}
	}
	endedByItself := k.firstEnded
	if err := k.killAll(exits); err != nil {
		return err
	}
	cutPower(endedByItself)
	fmt.Fprintln(reports, uint32(k.status))
	return nil
}

// programsProcessors holds the program's GOMAXPROCS while the subreaper has its own.
const programsProcessors = "ZEYRHO_GOMAXPROCS"

// withOneProcessor returns the environment of a subreaper whose program must get env. A subreaper does one thing at
// a time, and further threads would only make its start slower.
func withOneProcessor(env []string) []string {
	var theirs string
	for _, setting := range env {
		if value, found := strings.CutPrefix(setting, "GOMAXPROCS="); found {
			theirs = value
		}
	}
	return append(env, "GOMAXPROCS=1", programsProcessors+"="+theirs)
}

// restoreProcessors undoes withOneProcessor for the program.
func restoreProcessors() {
	if theirs := os.Getenv(programsProcessors); theirs != "" {
		os.Setenv("GOMAXPROCS", theirs)
	} else {
		os.Unsetenv("GOMAXPROCS")
	}
	os.Unsetenv(programsProcessors)
}

func isPipe(fd int) bool {
	var stat syscall.Stat_t
	return syscall.Fstat(fd, &stat) == nil && stat.Mode&syscall.S_IFMT == syscall.S_IFIFO
}

// subreaper is what Keep knows about the program's first process.
type subreaper struct {
	first      int  // its pid, and the number of its process group
	firstEnded bool // it has been waited for, so that number may have been reused
	status     syscall.WaitStatus
}

// reap waits for the children that have ended: to a lock file with a pid in it, a zombie is still
// alive. It reports whether any child is left.
func (k *subreaper) reap() (more bool) {
	for {
		var status syscall.WaitStatus
		pid, err := syscall.Wait4(-1, &status, syscall.WNOHANG, nil)
		switch {
		case errors.Is(err, syscall.EINTR):
		case pid <= 0:
			return err == nil
		case pid == k.first && !k.firstEnded:
			k.firstEnded, k.status = true, status
		}
	}
}

// killAll kills every descendant and returns when all are gone. It fails if one may not be killed,
// such as a process of another user.
func (k *subreaper) killAll(exits <-chan os.Signal) error {
	if !k.firstEnded {
		syscall.Kill(-k.first, syscall.SIGSTOP) // stop it at once, because finding the others takes a moment
	}
	for {
		tree := descendants(os.Getpid())
		signalAll(tree, syscall.SIGSTOP) // so that none sees another die, and tidies up
		if err := signalAll(tree, syscall.SIGKILL); err != nil {
			return fmt.Errorf("kill what the program has started: %w", err)
		}
		if len(tree) > 0 {
			select {
			case <-exits:
			case <-time.After(5 * time.Millisecond):
			}
		}
		more := k.reap()
		if !more && len(tree) == 0 {
			return nil
		}
	}
}
