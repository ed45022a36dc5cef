package main

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"zeyrho/harness/rig/history"
	"zeyrho/harness/util/poll"
	"zeyrho/harness/util/stacktrace"
)

// patience is how long a run may do nothing at all. Its total time depends on the machine and is
// not limited.
const patience = 20 * time.Second

// myself returns a command that runs this program with other arguments. The child ends when this
// process does.
func myself(args ...string) *exec.Cmd {
	self, err := os.Executable()
	cmd := exec.Command(self, args...)
	cmd.Err = cmp.Or(err, cmd.Err)
	tie(cmd)
	return cmd
}

// supervise runs this program with other arguments and watches the box that it fills. If the child
// crashes or gets stuck, the error is a violation: the code under test is to blame.
func supervise(box *os.File, args ...string) error {
	var diag bytes.Buffer
	cmd := myself(args...)
	cmd.Stderr = &diag
	cmd.WaitDelay = patience // its own child shares this stderr
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("driver: %w", err)
	}
	var exit error
	runs, ended := context.WithCancel(context.Background())
	go func() {
		exit = cmd.Wait()
		ended()
	}()
	if idle(runs, box) {
		cmd.Process.Signal(syscall.SIGQUIT) // it prints its stacks, and ends
		<-runs.Done()
		return violated("stuck: nothing happened for %v: the store %s", patience, stacktrace.Blocked(diag.String()))
	}
	return lastWords(exit, diag.String())
}

// idle returns true once the box has not grown for the length of patience, or false when ctx ends.
// It counts its own checks instead of reading the clock: if the whole machine is stopped for a
// while, that is nobody's fault.
func idle(ctx context.Context, box *os.File) bool {
	const looks = 40
	before := size(box)
	for still := 0; still < looks; still++ {
		if !poll.Sleep(ctx, patience/looks) {
			return false
		}
		if now := size(box); now != before {
			before, still = now, -1
		}
	}
	return true
}

func size(box *os.File) int64 {
	n, _ := box.Seek(0, io.SeekEnd)
	return n
}

// lastWords finds out what a process died of. The driver's own panics begin with its name; they are
// not the store's fault.
func lastWords(exit error, stderr string) error {
	if exit == nil {
		return nil
	}
	if ended, ok := errors.AsType[*exec.ExitError](exit); ok && ended.ExitCode() == exitViolation {
		return violated("%s", strings.TrimSpace(stderr))
	}
	for line := range strings.Lines(stderr) {
		if strings.Contains(line, "panic: driver: ") {
			break
		}
		line = strings.TrimSuffix(strings.TrimSpace(line), " [recovered, repanicked]")
		for _, mark := range []string{"fatal error: ", "panic: ", "WARNING: DATA RACE", "SIGBUS", "SIGSEGV"} {
			if strings.Contains(line, mark) {
				return violated("%s%s", line, stacktrace.In(stderr))
			}
		}
	}
	return fmt.Errorf("driver: %w: %s", exit, strings.TrimSpace(stderr))
}

// runInChild runs another verb in a separate process, which records its operations in a box. When
// that process ends, well or badly, runInChild writes the history as far as it is known.
func runInChild(c config, out io.Writer, header history.Header, verb string) error {
	dir, err := os.MkdirTemp(c.dir, "zeyrho-driver-")
	if err != nil {
		return fmt.Errorf("driver: %w", err)
	}
	defer os.RemoveAll(dir)
	box, err := os.Create(filepath.Join(dir, "box"))
	if err != nil {
		return fmt.Errorf("driver: %w", err)
	}
	defer box.Close()
	exit := supervise(box, verb, "-out", box.Name(), "-store", c.store, "-dir", dir,
		"-seed", fmt.Sprint(c.seed), "-ops", fmt.Sprint(c.ops), "-clients", fmt.Sprint(c.clients))
	h := history.History{Header: header, Events: []history.Event{{Kind: history.Phase, Text: "warm-up"}}}
	if h.Ops, err = readBox(box.Name()); err != nil {
		return errors.Join(exit, err)
	}
	if errors.As(exit, &violation{}) {
		e := history.Event{Kind: history.Exit, Node: "driver", Text: exit.Error()}
		for _, op := range h.Ops {
			e.At = max(e.At, op.Call, op.Return)
		}
		h.Events = append(h.Events, e)
	}
	return errors.Join(exit, history.Write(out, h))
}

// boxRecorder returns a recorder that adds a line to the file box whenever an operation begins or
// ends. It is the flight recorder of a process that may crash: the kernel keeps what was written to
// a file. Each line gets an offset of its own, so no goroutine waits for another. They should meet
// in the store, not on the way to it.
func boxRecorder(box io.Writer) *history.Recorder {
	var end atomic.Int64
	put := func(op history.Op) {
		line, err := json.Marshal(op)
		if err == nil {
			line = append(line, '\n')
			size := int64(len(line))
			_, err = box.(*os.File).WriteAt(line, end.Add(size)-size)
		}
		if err != nil {
			panic(fmt.Errorf("driver: %w", err))
		}
	}
	rec := history.NewRecorder(history.Header{})
	rec.OnBegin = func(op history.Op) {
		op.Outcome, op.Error = history.Unknown, "no answer: the process ended"
		put(op)
	}
	rec.OnEnd = put
	rec.Phase("warm-up")
	return rec
}

// readBox returns the operations in a box, ordered by ID, each in its last known state. If the
// process died before writing a line, that line is a hole in the file.
func readBox(file string) ([]history.Op, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, fmt.Errorf("driver: %w", err)
	}
	latest := make(map[int]history.Op)
	for line := range bytes.Lines(text) {
		var op history.Op
		if json.Unmarshal(bytes.Trim(line, "\x00\n"), &op) == nil {
			latest[op.ID] = op
		}
	}
	return slices.SortedFunc(maps.Values(latest), func(a, b history.Op) int { return cmp.Compare(a.ID, b.ID) }), nil
}
