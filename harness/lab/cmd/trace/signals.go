package main

import (
	"context"
	"errors"
	"os"
	"os/signal"
	"syscall"

	"zeyrho/harness/rig/cmdline"
	"zeyrho/steps/support/shell"
)

// untilEnded returns a context that is cancelled by the signals that end a shell. A person's ctrl-C is
// not among them; see interruptible.
func untilEnded() (context.Context, context.CancelFunc) {
	signal.Ignore(syscall.SIGPIPE) // otherwise "| head" would end the program before it has tidied up
	if !shell.Interactive() {
		return cmdline.UntilInterrupted()
	}
	signal.Notify(make(chan os.Signal, 1), os.Interrupt)
	return signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGHUP)
}

// interruptible returns a context that ctrl-C cancels.
func interruptible(ctx context.Context) (context.Context, context.CancelFunc) {
	return signal.NotifyContext(ctx, os.Interrupt)
}

// inWords rewords the error of something that ctrl-C has ended.
func inWords(err error) error {
	if errors.Is(err, context.Canceled) {
		return errors.New("interrupted")
	}
	return err
}
