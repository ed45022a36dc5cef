package mapped_test

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"zeyrho/steps/02-concurrency/mapped"
)

// Tests that need several processes start this test binary again, as a child that plays one
// of the roles in process_test.go.
const roleVariable = "ZEYRHO_TEST_ROLE"

func TestMain(m *testing.M) {
	role := os.Getenv(roleVariable)
	if role == "" {
		os.Exit(m.Run())
	}
	go endWithParent(os.Getppid())
	if err := roles[role](os.Args[1], os.Args[2:]); err != nil {
		fmt.Println("error:", err)
		os.Exit(1)
	}
}

// endWithParent makes a child process exit if its parent, the test, was killed before it could clean up.
func endWithParent(parent int) {
	for range time.Tick(100 * time.Millisecond) {
		if os.Getppid() != parent {
			os.Exit(3)
		}
	}
}

// must ends the test if a call that it relies on has failed.
func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// child is a process that plays a role. It talks to the test through lines on its standard input and output.
type child struct {
	t   *testing.T
	cmd *exec.Cmd
	in  io.WriteCloser
	out *bufio.Reader
}

func start(t *testing.T, role, path string, args ...string) *child {
	t.Helper()
	cmd := exec.Command(os.Args[0], append([]string{path}, args...)...)
	cmd.Env = append(os.Environ(), roleVariable+"="+role, "GORACE=atexit_sleep_ms=0")
	cmd.Stderr = os.Stderr
	in, err := cmd.StdinPipe()
	must(t, err)
	out, err := cmd.StdoutPipe()
	must(t, err)
	must(t, cmd.Start())
	t.Cleanup(func() {
		cmd.Process.Kill()
		cmd.Wait()
	})
	return &child{t, cmd, in, bufio.NewReader(out)}
}

// line waits for the next line that the child prints.
func (c *child) line() string {
	c.t.Helper()
	line, err := c.out.ReadString('\n')
	if err != nil {
		c.t.Fatalf("the child said %q and no more: %v", line, err)
	}
	return strings.TrimSuffix(line, "\n")
}

// end lets the child run to completion and requires it to succeed.
func (c *child) end() {
	c.t.Helper()
	c.in.Close()
	rest, err := io.ReadAll(c.out)
	must(c.t, err)
	if err := c.cmd.Wait(); err != nil {
		c.t.Fatalf("the child ended with %v, want success; it said: %s", err, rest)
	}
}

// kill ends the child at once, wherever it is.
func (c *child) kill() {
	c.t.Helper()
	must(c.t, c.cmd.Process.Kill())
	c.cmd.Wait()
}

// stop asks a child that plays writeAndStop to pause in the middle of its work. It returns once the
// child has stopped.
func (c *child) stop() {
	c.t.Helper()
	_, err := fmt.Fprintln(c.in)
	must(c.t, err)
	var status syscall.WaitStatus
	for {
		_, err := syscall.Wait4(c.cmd.Process.Pid, &status, syscall.WUNTRACED, nil)
		if err != syscall.EINTR {
			must(c.t, err)
			if !status.Stopped() {
				c.t.Fatalf("the child has the wait status %#x, want it stopped", status)
			}
			return
		}
	}
}

func (c *child) resume() {
	c.t.Helper()
	must(c.t, c.cmd.Process.Signal(syscall.SIGCONT))
}

// someFile returns the path of a file that does not exist yet.
func someFile(t *testing.T) string { return filepath.Join(t.TempDir(), "some.kv") }

func open(t *testing.T, path string, size int64) *mapped.Store {
	t.Helper()
	s, err := mapped.Open(path, size)
	if err != nil {
		t.Fatalf("Open with a size of %d: %v", size, err)
	}
	t.Cleanup(func() { s.Close() })
	return s
}

// otherLock takes the writers' lock of a file as another process would. It returns a
// function that releases the lock, or nil if the lock is already taken.
func otherLock(t *testing.T, path string) (free func()) {
	t.Helper()
	f, err := os.Open(path)
	must(t, err)
	err = syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
	if err == syscall.EWOULDBLOCK {
		f.Close()
		return nil
	}
	if err != nil {
		t.Fatalf("taking the lock as another process would: %v", err)
	}
	return func() { f.Close() }
}

// otherLockSoon is otherLock for a lock that somebody is about to release.
func otherLockSoon(t *testing.T, path string) (free func()) {
	t.Helper()
	for looks := 0; ; looks++ { // count attempts rather than seconds, so that a stalled machine cannot fail the test
		if free := otherLock(t, path); free != nil {
			return free
		}
		if looks >= 5000 {
			t.Fatalf("the lock was never given back: it is still taken after %d looks", looks)
		}
		<-time.After(time.Millisecond)
	}
}

// patience is a context whose timeout starts at its first use. An ordinary timeout could expire before
// the call that it is meant to interrupt has begun.
type patience struct {
	context.Context
	start  func()
	done   chan struct{}
	reason error
}

// giveUpAfter returns a context that ends with reason, d after its first use.
func giveUpAfter(d time.Duration, reason error) context.Context {
	done := make(chan struct{})
	start := sync.OnceFunc(func() { time.AfterFunc(d, func() { close(done) }) })
	return patience{context.Background(), start, done, reason}
}

func (p patience) Done() <-chan struct{} {
	p.start()
	return p.done
}

func (p patience) Err() error {
	defer p.start()
	select {
	case <-p.done:
		return p.reason
	default:
		return nil
	}
}
