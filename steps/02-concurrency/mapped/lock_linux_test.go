package mapped_test

import (
	"context"
	"os"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/02-concurrency/mapped"
)

func TestAFailedFlockGivesUpItsTurn(t *testing.T) {
	const limit = 10 * time.Second
	path := filepath.Join(t.TempDir(), "some.kv")
	s, err := mapped.Open(path, mapped.MinSize)
	must(t, err)
	defer s.Close()
	descriptor := descriptorOf(t, path)

	holder, err := os.Open(path)
	must(t, err)
	defer holder.Close()
	must(t, syscall.Flock(int(holder.Fd()), syscall.LOCK_EX))

	done := make(chan error, 1)
	go func() {
		_, err := s.Do(t.Context(), kv.Put("k", nil))
		done <- err
	}()
	hasArrived := func() bool { return isWaitingForTheLock() || len(done) > 0 }
	if !becomesTrue(hasArrived, limit) {
		t.Fatalf("the write must wait for the lock in writerLock.wait, but after %v it has neither got there nor returned", limit)
	}
	if len(done) > 0 {
		t.Fatalf("another process has the lock, and the write has not waited for it: it returned %v", <-done)
	}

	repair := breakFlock(t, descriptor, path)
	hasReturned := func() bool {
		interruptSystemCalls()
		return len(done) > 0
	}
	if !becomesTrue(hasReturned, limit) {
		t.Fatalf("flock has failed, so the write must return its error, but it still waits after %v", limit)
	}
	if err := <-done; err == nil {
		t.Fatal("flock has failed, so this process does not have the lock: the write returned nil, want an error")
	}

	repair()
	must(t, holder.Close())
	ctx, cancel := context.WithTimeout(t.Context(), limit)
	defer cancel()
	if _, err := s.Do(ctx, kv.Put("k", nil)); err != nil {
		t.Fatalf("after a flock that has failed, the token must come out of l.turn, or this process can never write again: got error %v", err)
	}
}

// becomesTrue checks a condition every millisecond, and reports whether it held within limit.
func becomesTrue(condition func() bool, limit time.Duration) bool {
	timeout, tick := time.After(limit), time.Tick(time.Millisecond)
	for !condition() {
		select {
		case <-timeout:
			return false
		case <-tick:
		}
	}
	return true
}

// descriptorOf returns the descriptor on which this process has the file open.
func descriptorOf(t *testing.T, path string) int {
	file, err := os.Stat(path)
	must(t, err)
	links, _ := filepath.Glob("/proc/self/fd/*") // the pattern is valid
	for _, link := range links {
		if open, err := os.Stat(link); err == nil && os.SameFile(file, open) {
			descriptor, err := strconv.Atoi(filepath.Base(link))
			must(t, err)
			return descriptor
		}
	}
	t.Fatalf("%s is not open", path)
	return 0
}

func isWaitingForTheLock() bool {
	stacks := make([]byte, 1<<20)
	stacks = stacks[:runtime.Stack(stacks, true)]
	return strings.Contains(string(stacks), "(*writerLock).wait(")
}

// breakFlock makes flock fail on a descriptor, by replacing it with an O_PATH descriptor for the same file.
func breakFlock(t *testing.T, descriptor int, path string) (repair func()) {
	saved, err := unix.Dup(descriptor)
	must(t, err)
	t.Cleanup(func() { unix.Close(saved) })

	useless, err := unix.Open(path, unix.O_PATH, 0)
	must(t, err)
	defer unix.Close(useless)
	must(t, unix.Dup3(useless, descriptor, unix.O_CLOEXEC))
	return func() { must(t, unix.Dup3(saved, descriptor, unix.O_CLOEXEC)) }
}

// interruptSystemCalls interrupts a blocked flock, so that it restarts and resolves its descriptor
// again. It sends each thread of this process a signal that Go ignores.
func interruptSystemCalls() {
	threads, _ := os.ReadDir("/proc/self/task") // after an error no signal is sent, and the test fails anyway
	for _, thread := range threads {
		id, _ := strconv.Atoi(thread.Name())
		_ = unix.Tgkill(os.Getpid(), id, unix.SIGURG) // the thread may have exited
	}
}
