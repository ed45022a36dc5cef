package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"

	"golang.org/x/sync/errgroup"

	"zeyrho/harness/matrix/inproc"
	"zeyrho/harness/rig/history"
	"zeyrho/steps/02-concurrency/mapped"
)

// rounds is how often the second handle is opened and closed in a run.
const rounds = 8

// runHandles has two processes write to one mapped file. One of them, while keeping the file open,
// opens and closes a second handle over and over. A lock that belongs to the process and the file
// (fcntl) fails here twice: it does not keep the two handles apart, and closing either handle
// releases it.
func runHandles(c config, out io.Writer) error {
	c.store = "mapped"
	return runInChild(c, out, c.header("handles", "02"), "in-handles")
}

// inHandles runs in the first process. It starts the second and talks to it through a pipe, so that
// the whole history is timed by one clock.
func inHandles(c config, out io.Writer) error {
	followParent()
	rec := boxRecorder(out)
	first, err := c.open()
	if err != nil {
		return err
	}
	other, err := startPeer(c.dir)
	if err != nil {
		return err
	}
	local := inproc.Local(first, pad)
	var users errgroup.Group
	for n, ask := range []inproc.Asker{local, local, other.ask} {
		users.Go(func() error { return newWorker(c, n, inproc.Record(ask, rec.Client())).Run(c.ops / 5) })
	}
	users.Go(func() error { return reopen(c, rec) })
	err = refusal(users.Wait())
	rec.Phase("quiet")
	here := refusal(newWorker(c, 5, inproc.Record(local, rec.Client())).Look())
	there := refusal(newWorker(c, 6, inproc.Record(other.ask, rec.Client())).Look())
	return errors.Join(err, here, there, other.end(), first.(io.Closer).Close())
}

// reopen repeatedly opens the file, lets two workers write, and closes it while the second may still
// be writing.
func reopen(c config, rec *history.Recorder) error {
	a, b := newWorker(c, 3, nil), newWorker(c, 4, nil)
	first, second := rec.Client(), rec.Client()
	for range rounds {
		s, err := mapped.Open(c.mappedFile(), 0)
		if err != nil {
			return err
		}
		a.Store, b.Store = inproc.Record(inproc.Local(s, pad), first), inproc.Record(inproc.Local(s, pad), second)
		var late errgroup.Group
		late.Go(func() error { return b.Run(c.ops / 5 / rounds) })
		err = errors.Join(a.Run(c.ops/5/rounds), s.Close())
		if closed := late.Wait(); closed != nil && !strings.Contains(closed.Error(), mapped.ErrClosed.Error()) {
			err = errors.Join(err, closed)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// peerProcess is another process that has the file open and does what it is told.
type peerProcess struct {
	cmd *exec.Cmd
	in  io.WriteCloser
	to  *json.Encoder
	out *json.Decoder
}

func startPeer(dir string) (*peerProcess, error) {
	cmd := myself("servant", "-dir", dir)
	cmd.Stderr = os.Stderr
	in, noIn := cmd.StdinPipe()
	out, noOut := cmd.StdoutPipe()
	if err := cmp.Or(noIn, noOut); err != nil {
		return nil, fmt.Errorf("driver: %w", err)
	}
	return &peerProcess{cmd, in, json.NewEncoder(in), json.NewDecoder(out)}, cmd.Start()
}

// ask is an asker, not safe for concurrent use. If there is no answer, the operation may have
// happened.
func (s *peerProcess) ask(_ context.Context, op history.Op) history.Answer {
	var a history.Answer
	if err := errors.Join(s.to.Encode(op), s.out.Decode(&a)); err != nil {
		return history.Answer{Outcome: history.Unknown, Error: err.Error()}
	}
	return a
}

// end dismisses the other process. If it has already died, the code under test is to blame.
func (s *peerProcess) end() error {
	s.in.Close()
	if err := s.cmd.Wait(); err != nil {
		return violated("the second process: %v", err)
	}
	return nil
}

// runPeer runs in the second process.
func runPeer(c config, out io.Writer) error {
	followParent()
	s, err := mapped.Open(c.mappedFile(), 0)
	if err != nil {
		return err
	}
	in, to := json.NewDecoder(os.Stdin), json.NewEncoder(out)
	for {
		var op history.Op
		if err := in.Decode(&op); err != nil {
			return s.Close() // whoever asked has gone
		}
		if err := to.Encode(inproc.Ask(context.Background(), s, op, pad)); err != nil {
			return fmt.Errorf("driver: %w", err)
		}
	}
}
