package real

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"zeyrho/harness/util/timerslack"
)

// Spec describes a program to start.
type Spec struct {
	Name string   // its name in reports: "server", "client 2"
	Path string   // the program's path
	Args []string // without the program's name
	Env  []string // added to the harness's environment
	Dir  string   // working directory; "" means the harness's own
	// MayEnd means that the program is allowed to exit by itself.
	MayEnd bool
	// Keeper is the command of a subreaper, which passes its further arguments to Keep. With one, the program is all the
	// processes that it starts. Without, it is one process group, which is quicker to start.
	Keeper []string
	// Port is the TCP port on which a program with a Keeper listens; see Process.Terminate.
	Port int
	// PowerDir, if not "", makes the end of a program with a Keeper a power failure: below this
	// directory, it loses whatever it has not synced. That needs Linux; see Process.Power.
	// What the next start must know is kept in a file next to the directory.
	PowerDir string
	// Recording, if not "", names a file outside PowerDir. Every change below PowerDir is then
	// recorded there, and the program's end loses nothing.
	Recording string
	// Prints, if set, is called with each line of standard output and of standard error, as it arrives.
	// The two streams may call it at the same time.
	Prints func(line string)
}

// Process is a program that was started and may have ended since. It ends with its first process,
// and whatever that leaves behind is killed. Signals reach its children, too; see Spec.Keeper. It is
// safe for use by several goroutines.
type Process struct {
	Spec
	Power *Power // nil without a PowerDir

	cmd            *exec.Cmd
	subreaper      *subreaperLink // nil without a subreaper
	stdout, stderr output
	done           chan struct{} // closed once it has ended and all its output has been read
	exit           Exit          // valid once done is closed
	asked          atomic.Bool   // whether the harness has told it to end
}

// Turns records how long threads have run, and how long they were ready to run but had no
// processor.
type Turns struct{ Ran, Waited time.Duration }

// State waits for the process to end and returns its state, including the resources it used. With a
// subreaper, the state is the subreaper's, and the resources cover all processes.
func (p *Process) State() *os.ProcessState {
	<-p.done
	return p.cmd.ProcessState
}

// Exit describes how a process ended.
type Exit struct {
	Code   int            // the exit status, if it ended by itself
	Signal syscall.Signal // the signal that killed it, or 0
}

func (e Exit) String() string {
	switch {
	case e.Signal != 0:
		return "killed by " + unix.SignalName(e.Signal)
	case e.Code != 0:
		return fmt.Sprintf("exited with status %d", e.Code)
	}
	return "exited normally"
}

// Start starts a program with an empty standard input.
func (w *World) Start(spec Spec) (*Process, error) {
	p := newProcess(spec)
	return p, w.start(p)
}

func newProcess(spec Spec) *Process {
	p := &Process{Spec: spec, done: make(chan struct{})}
	command := slices.Concat(spec.Keeper, []string{spec.Path}, spec.Args)
	p.cmd = exec.Command(command[0], command[1:]...)
	p.cmd.Env = slices.Concat(os.Environ(), noProxy(), spec.Env)
	p.cmd.Dir = spec.Dir
	p.stdout.prints, p.stderr.prints = spec.Prints, spec.Prints
	p.cmd.Stdout = &p.stdout
	p.cmd.Stderr = &p.stderr
	p.cmd.SysProcAttr = attributes()
	p.cmd.WaitDelay = 2 * time.Second // a child of the child may hold the pipe
	return p
}

// noProxy returns the variables that keep the user's HTTP proxy from coming between programs on this
// machine. Go exempts loopback by itself, but Python and curl do not. The proxy stays in use for other
// hosts, because a first start may download libraries.
func noProxy() []string {
	hosts := "127.0.0.1,localhost,::1"
	switch theirs := cmp.Or(os.Getenv("no_proxy"), os.Getenv("NO_PROXY")); theirs {
	case "":
	case "*": // means all hosts only if it stands alone
		hosts = theirs
	default:
		hosts += "," + theirs
	}
	return []string{"no_proxy=" + hosts, "NO_PROXY=" + hosts}
}

func (w *World) start(p *Process) error {
	start := w.startPlain
	if len(p.Keeper) > 0 {
		start = w.startBelowSubreaper
	}
	if err := start(p); err != nil {
		return fmt.Errorf("start %s: %w", p.Name, err)
	}
	go func() {
		_ = p.cmd.Wait() // its error repeats the state, or says that the output was cut short
		p.stdout.flush()
		p.stderr.flush()
		p.exit = exitOf(p.cmd.ProcessState.Sys().(syscall.WaitStatus))
		if p.subreaper != nil {
			p.exit = p.subreaper.exit(p.exit)
		} else {
			syscall.Kill(-p.Pid(), syscall.SIGKILL) // any children it left behind
		}
		close(p.done)
		w.disown(p)
	}()
	return nil
}

func (w *World) startPlain(p *Process) error {
	return w.own(p, func() error {
		if p.subreaper != nil {
			defer timerslack.ForChildren()()
		}
		return p.cmd.Start()
	})
}

func exitOf(status syscall.WaitStatus) Exit {
	if status.Signaled() {
		return Exit{Signal: status.Signal()}
	}
	return Exit{Code: status.ExitStatus()}
}

// Pid returns the number of the program's first process.
func (p *Process) Pid() int {
	if p.subreaper != nil && p.subreaper.first != 0 {
		return p.subreaper.first
	}
	return p.cmd.Process.Pid
}

// Ended reports whether the process has ended.
func (p *Process) Ended() bool {
	select {
	case <-p.done:
		return true
	default:
		return false
	}
}

// Exit waits for the process to end and returns how it ended.
func (p *Process) Exit() Exit {
	<-p.done
	return p.exit
}

// Wait waits until the process has ended.
func (p *Process) Wait(ctx context.Context) (Exit, error) {
	select {
	case <-p.done:
		return p.exit, nil
	case <-ctx.Done():
		return Exit{}, fmt.Errorf("%s has not ended: %w", p.Name, context.Cause(ctx))
	}
}

// Kill ends the process with SIGKILL, even if it is stopped. It returns once the process is gone.
func (p *Process) Kill() Exit {
	p.kill()
	return p.Exit()
}

func (p *Process) kill() { p.signal(syscall.SIGKILL) } // fails only if it has already ended
func (p *Process) end()  { <-p.done }

// Asked reports whether the harness has told the process to end.
func (p *Process) Asked() bool { return p.asked.Load() }

// Stop freezes the process with SIGSTOP and returns once it has stopped.
func (p *Process) Stop() error {
	if err := p.signal(syscall.SIGSTOP); err != nil {
		return err
	}
	if p.subreaper != nil { // signal has waited
		return nil
	}
	if err := waitStopped(p.Pid()); err != nil {
		return fmt.Errorf("stop %s: %w", p.Name, err)
	}
	return nil
}

// Continue resumes a stopped process.
func (p *Process) Continue() error { return p.signal(syscall.SIGCONT) }

// Terminate asks the process to end, with SIGTERM.
//
// With a subreaper, only the process that listens on Port gets the signal. A script around it would die
// too early, and a database behind it is still needed for the last requests. Once that process has
// ended, the others have a second to follow before they are killed. If none listens there, all get
// the signal.
func (p *Process) Terminate() error { return p.signal(syscall.SIGTERM) }

// LacksPort reports whether it is certain that none of the program's processes listens on Port.
// Without a subreaper, that is never certain.
func (p *Process) LacksPort() bool {
	if p.subreaper == nil {
		return false
	}
	tree := p.subreaper.tree()
	listens, complete := listeners(tree, p.Port)
	return complete && !slices.ContainsFunc(tree, func(m member) bool { return listens[m.pid] })
}

// signal sends s to the program's processes.
func (p *Process) signal(s syscall.Signal) error {
	if s == syscall.SIGKILL || s == syscall.SIGTERM {
		p.asked.Store(true)
	}
	var err error
	switch {
	case p.Ended(): // its pid may have been reused
		err = syscall.ESRCH
	case p.subreaper != nil:
		err = p.subreaper.signal(s, p.Port)
	default:
		err = syscall.Kill(-p.Pid(), s)
	}
	switch err {
	case nil:
		return nil
	case syscall.ESRCH, syscall.EPERM: // macOS returns EPERM for a process that nobody has waited for yet
		return fmt.Errorf("send %s to %s: it has ended", unix.SignalName(s), p.Name)
	}
	return fmt.Errorf("send %s to %s: %w", unix.SignalName(s), p.Name, err)
}

// Stdout returns the last 64 KiB of the process's standard output.
func (p *Process) Stdout() string { return p.stdout.String() }

// Stderr is like Stdout, for standard error.
func (p *Process) Stderr() string { return p.stderr.String() }

// WaitLine waits for a line of standard output that matches re, whether written before or after the
// call. It returns the match and its submatches.
func (p *Process) WaitLine(ctx context.Context, re *regexp.Regexp) ([]string, error) {
	return p.waitLine(ctx, &p.stdout, re)
}

// WaitErrLine is like WaitLine, for standard error, where programs log.
func (p *Process) WaitErrLine(ctx context.Context, re *regexp.Regexp) ([]string, error) {
	return p.waitLine(ctx, &p.stderr, re)
}

func (p *Process) waitLine(ctx context.Context, from *output, re *regexp.Regexp) ([]string, error) {
	for {
		over := p.Ended() // checked before reading the output, so that nothing is missed
		for line := range strings.Lines(from.String()) {
			if m := re.FindStringSubmatch(line); m != nil && strings.HasSuffix(line, "\n") {
				return m, nil
			}
		}
		if over {
			return nil, fmt.Errorf("%s did not print %q: it %v%s", p.Name, re, p.exit, p.report())
		}
		select {
		case <-time.After(5 * time.Millisecond):
		case <-p.done:
		case <-ctx.Done():
			return nil, fmt.Errorf("%s has not printed %q: %w%s", p.Name, re, context.Cause(ctx), p.report())
		}
	}
}

var listening = regexp.MustCompile(`listening on http://(\S+)`)

// Listening waits until a server prints its address. It returns the host:port.
func (p *Process) Listening(ctx context.Context) (string, error) {
	m, err := p.WaitLine(ctx, listening)
	if err != nil {
		return "", err
	}
	return m[1], nil
}

// report formats the process's output for the end of an error message.
func (p *Process) report() string {
	said := strings.TrimSpace(p.Stdout() + "\n" + p.Stderr())
	if said == "" {
		return ""
	}
	if cut := len(said) - 2000; cut > 0 {
		said = "…" + said[cut:]
	}
	return "; it printed:\n" + said
}
