package lab

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// node is a node together with its current or most recent process.
type node struct {
	id, port int
	state    string // "" if running; otherwise paused, removed, down, or "down: HOW" if it ended by itself
	cmd      *exec.Cmd
	ended    chan struct{} // closed when the process has ended
	in       io.Writer     // its standard input
	cut      map[int]bool  // the nodes that it is cut off from
}

func name(id int) string { return "n" + strconv.Itoa(id) }

func (n *node) name() string { return name(n.id) }

func (n *node) url() string { return "http://" + at(n.port) }

// peer returns the address at which other nodes reach n.
func (n *node) peer() string { return at(n.port + 100) }

// up reports whether n has a process, running or paused.
func (n *node) up() bool { return n.cmd != nil && (n.state == "" || n.state == "paused") }

// named puts the node's name in front of err.
func (n *node) named(err error) error {
	if err != nil {
		return fmt.Errorf("n%d %w", n.id, err)
	}
	return nil
}

// start starts a node's process and waits until it says that it is listening. Its output is
// appended to a file rather than piped to us, so that it can carry on when we cannot.
//
// The process gets its own process group, because ctrl-C at the terminal is meant for the shell.
func (c *Cluster) start(ctx context.Context, n *node, first bool, flags ...string) error {
	log, err := os.OpenFile(c.file(n.name(), ".log"), os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	defer log.Close() // the process has its own copy
	cmd, ended := exec.Command(c.config.Program, append(c.args(n, first), flags...)...), make(chan struct{})
	fmt.Fprintf(log, "$ %s %s\n", filepath.Base(cmd.Path), strings.Join(cmd.Args[1:], " "))
	began, _ := log.Seek(0, io.SeekEnd)
	cmd.Stdout, cmd.Stderr, cmd.SysProcAttr = log, log, &syscall.SysProcAttr{Setpgid: true}
	if n.in, err = cmd.StdinPipe(); err == nil {
		err = cmd.Start()
	}
	if err != nil {
		return fmt.Errorf("cannot be started: %w", err)
	}
	n.cmd, n.ended, n.state = cmd, ended, ""
	go c.watch(n, cmd, ended)
	n.tell()
	err = until(ctx, func() (bool, error) {
		over := cmd.Process.Signal(syscall.Signal(0)) != nil // checked first, so that we read its last words
		said, err := io.ReadAll(io.NewSectionReader(log, began, 1<<20))
		if err == nil && over {
			<-ended
			lines := strings.Split(strings.TrimSpace(string(said)), "\n")
			err = fmt.Errorf("it exited (%v): %s", cmd.ProcessState, lines[len(lines)-1])
		}
		return strings.Contains(string(said), "listening on http://"), err
	})
	if err == nil {
		return os.RemoveAll(c.file(n.name(), ".removed"))
	}
	n.end(syscall.SIGKILL)
	err = fmt.Errorf("is not listening: %w", err)
	if !free(n.port) {
		err = fmt.Errorf("%w: it %w", errClash, err)
	}
	return err
}

// watch waits for a process to end and logs a warning if nobody asked for that.
func (c *Cluster) watch(n *node, cmd *exec.Cmd, ended chan struct{}) {
	_ = cmd.Wait() // the outcome is in ProcessState
	close(ended)
	c.mu.Lock()
	defer c.mu.Unlock()
	if n.ended == ended && n.up() {
		n.state = "down: " + cmd.ProcessState.String()
		c.config.Log.Warn("a node exited unexpectedly", "node", n.name(), "how", cmd.ProcessState, "log", c.file(n.name(), ".log"))
	}
}

// until calls f repeatedly until f is done, f fails or ctx ends.
func until(ctx context.Context, f func() (done bool, err error)) error {
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	for {
		if done, err := f(); done || err != nil {
			return err
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}

// end ends the process with the signal by or, if the process ignores that, with SIGKILL.
func (n *node) end(by syscall.Signal) {
	n.state = "down"
	n.cmd.Process.Signal(by)
	n.cmd.Process.Signal(syscall.SIGCONT) // otherwise a paused process would not get the signal
	select {
	case <-n.ended:
	case <-time.After(5 * time.Second):
		n.end(syscall.SIGKILL)
	}
}

// pause stops the process in the middle of whatever it is doing and returns once it has stopped.
// The wait matters: when we die, the system hangs up on the process only if it has stopped by then.
func (n *node) pause() error {
	n.state = "paused"
	n.cmd.Process.Signal(syscall.SIGSTOP)
	return until(context.Background(), func() (bool, error) {
		state, err := exec.Command("ps", "-o", "stat=", "-p", strconv.Itoa(n.cmd.Process.Pid)).Output()
		return err != nil || strings.HasPrefix(strings.TrimSpace(string(state)), "T"), nil // without ps nobody can tell
	})
}

// with calls f for a node while holding the cluster's lock.
func (c *Cluster) with(id int, f func(n *node) error) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if id < 1 || id > len(c.nodes) {
		return fmt.Errorf("there is no n%d; there are n1 to n%d", id, len(c.nodes))
	}
	return c.nodes[id-1].named(f(c.nodes[id-1]))
}

// signal returns a function that ends, pauses or resumes a node.
func (c *Cluster) signal(s syscall.Signal) func(context.Context, int) error {
	do := func(n *node) error {
		paused := n.state == "paused"
		switch {
		case !n.up():
			return errors.New("is down; start it first")
		case s == syscall.SIGSTOP && paused:
			return errors.New("is already paused")
		case s == syscall.SIGSTOP:
			return n.pause()
		case s == syscall.SIGCONT && !paused:
			return errors.New("is not paused")
		case s == syscall.SIGCONT:
			n.state = ""
			return n.cmd.Process.Signal(s)
		}
		n.end(s)
		return nil
	}
	return func(_ context.Context, id int) error { return c.with(id, do) }
}

// Kill ends a node as kill -9 does, paused or not.
func (c *Cluster) Kill(id int) error { return c.signal(syscall.SIGKILL)(context.Background(), id) }

// Start starts a node again and returns when it is listening. The node never begins a new cluster:
// if its data is gone, it waits for the others to send theirs.
func (c *Cluster) Start(ctx context.Context, id int) error {
	return c.with(id, func(n *node) error {
		switch {
		case n.state == "paused":
			return errors.New("is paused; resume it, or kill it first")
		case n.up():
			return errors.New("is already running")
		}
		return c.start(ctx, n, false)
	})
}

// add starts one more node, with an empty disk. The caller must tell the others about it.
func (c *Cluster) add(ctx context.Context, out io.Writer) (*node, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	err := c.place(c.nodes[0].port+len(c.nodes), 1)
	n := c.nodes[len(c.nodes)-1]
	if err == nil {
		err = c.start(ctx, n, false)
	}
	if err != nil {
		c.nodes = c.nodes[:len(c.nodes)-1]
		return nil, n.named(err)
	}
	fmt.Fprintf(out, "n%d is running, at %s\n", n.id, n.url())
	return n, c.tell()
}

// remove ends a node that is no longer a member; it may be down already. From now on it does not
// start with the cluster, but the method Start can bring it back.
func (c *Cluster) remove(id int) error {
	return c.with(id, func(n *node) error {
		if n.up() {
			n.end(syscall.SIGTERM)
		}
		n.state = "removed"
		return os.WriteFile(c.file(n.name(), ".removed"), nil, 0o600)
	})
}

// wipe deletes all of a node's data, as if its disk were lost. The node must be down.
func (c *Cluster) wipe(_ context.Context, id int) error {
	return c.with(id, func(n *node) error {
		if n.up() {
			return errors.New("is running; kill it first")
		}
		return os.RemoveAll(c.file(n.name(), ""))
	})
}

// tail shows the last lines that a node printed.
func (c *Cluster) tail(_ context.Context, id int, most []int, out io.Writer) error {
	return c.with(id, func(n *node) error {
		text, err := os.ReadFile(c.file(n.name(), ".log"))
		lines := slices.Collect(strings.Lines(string(text)))
		fmt.Fprint(out, strings.Join(lines[max(len(lines)-append(most, 20)[0], 0):], ""))
		return err
	})
}
