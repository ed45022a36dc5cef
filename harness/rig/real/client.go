package real

import (
	"context"
	"errors"
	"fmt"
	"io"

	"zeyrho/harness/rig/history"
)

// Client is a shell at the end of a pipe: the store as one user sees it. Every step has the same
// shell, so a client is all a scenario needs to know about a step.
//
// Invariants:
//   - At most one question is open. The next is asked only after the last answer is complete,
//     however late that is. So no answer is ever matched with the wrong question.
//   - An operation is OK or Fail only if the shell said so, or if it was never asked (Fail).
//     Everything else is Unknown.
//
// Any goroutine may use the embedded Process, but only one at a time may carry out operations.
type Client struct {
	*Process
	stdin io.WriteCloser
	lines queue
	open  *reply // the question whose answer is not complete yet
	lost  error  // set once answers can no longer be matched with questions
}

// StartClient starts a program that speaks the shell's line protocol on its
// standard input and output.
func (w *World) StartClient(spec Spec) (*Client, error) {
	c := &Client{Process: newProcess(spec), lines: queue{more: make(chan struct{}, 1)}}
	c.cmd.Stdout = io.MultiWriter(&c.stdout, &c.lines)
	in, err := c.cmd.StdinPipe()
	if err != nil {
		return nil, fmt.Errorf("start %s: %w", spec.Name, err)
	}
	c.stdin = in
	if err := w.start(c.Process); err != nil {
		return nil, err
	}
	return c, nil
}

// Do carries out op, using its Kind, Key, Value, If, After and Limit. Every possible outcome is in
// the answer; any error is an *Unexpected.
//
// If ctx ends first, the outcome is Unknown, and the next operation begins by waiting for the
// answer that is still owed. If that answer does not arrive before the next operation's own context
// ends, that operation fails without being sent.
func (c *Client) Do(ctx context.Context, op history.Op) (history.Answer, error) {
	return c.ask(ctx, request(op), op)
}

// Ask sends any line and returns the single line that answers it. The answer is in Value, unless it
// is an error or unknown. The caller must not send a line that gets no answer, or several.
func (c *Client) Ask(ctx context.Context, line string) (history.Answer, error) {
	return c.ask(ctx, line, history.Op{})
}

func (c *Client) ask(ctx context.Context, line string, op history.Op) (history.Answer, error) {
	if err := c.Ready(ctx); err != nil {
		return history.Answer{Outcome: history.Fail, Error: "not asked: " + err.Error()}, asUnexpected(err)
	}
	r := &reply{op: op, asked: line}
	c.open = r
	// The write may block if the process is stopped and the line is long. It has finished by the
	// time the answer is complete, or at the latest when the process ends.
	go c.stdin.Write([]byte(line + "\n"))
	if err := c.await(ctx); err != nil {
		return history.Answer{Outcome: history.Unknown, Error: err.Error()}, asUnexpected(err)
	}
	return r.answer, nil
}

// Ready waits until the client can take a question, that is, until any answer it still owes has
// arrived. If the client cannot, the error says why.
func (c *Client) Ready(ctx context.Context) error {
	if c.lost != nil {
		return c.lost
	}
	if c.open != nil {
		if err := c.await(ctx); err != nil {
			return err
		}
	}
	if line, ok := c.lines.pop(); ok {
		c.lost = &Unexpected{"nothing", shorten(line), "nobody asked"}
		return c.lost
	}
	if c.Ended() {
		return c.ended()
	}
	return nil
}

// await reads lines until the open question is answered.
func (c *Client) await(ctx context.Context) error {
	for {
		over := c.Ended() // checked before reading the lines, so that none is missed
		for line, ok := c.lines.pop(); ok; line, ok = c.lines.pop() {
			complete, err := c.open.feed(line)
			if complete {
				c.open, c.lost = nil, err
				return err
			}
		}
		if over {
			return c.ended()
		}
		select {
		case <-c.lines.more:
		case <-c.done:
		case <-ctx.Done():
			return fmt.Errorf("no answer to %s: %w", shorten(c.open.asked), context.Cause(ctx))
		}
	}
}

func (c *Client) ended() error { return fmt.Errorf("the client process %v", c.Exit()) }

func asUnexpected(err error) error {
	if u, ok := errors.AsType[*Unexpected](err); ok {
		return u
	}
	return nil
}
