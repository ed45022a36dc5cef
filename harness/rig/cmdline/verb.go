package cmdline

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"syscall"
)

// Exit statuses. Anything but 0 is worth a look.
const (
	ExitOK           = 0 // everything came out as expected
	ExitViolation    = 1 // a guarantee was broken, or a planned failure did not happen
	ExitInconclusive = 2 // nothing was broken, but something could not be judged
	ExitUsage        = 3 // the command line makes no sense, or the harness could not work
	ExitInterrupted  = 130
)

// UntilInterrupted returns a context that ends when a signal asks this process to stop.
func UntilInterrupted() (context.Context, context.CancelFunc) {
	ends := []os.Signal{os.Interrupt, syscall.SIGTERM}
	if !signal.Ignored(syscall.SIGHUP) { // SIGHUP means that the terminal was closed, unless we run under nohup
		ends = append(ends, syscall.SIGHUP)
	}
	return signal.NotifyContext(context.Background(), ends...)
}

// Verb carries out a command and returns its exit status.
type Verb func(ctx context.Context, args []string) (int, error)

// Run runs a verb until it ends or is interrupted, and concludes it.
func Run(program, name string, verb Verb, args []string) int {
	ctx, stop := UntilInterrupted()
	defer stop()
	status, err := verb(ctx, args)
	return Conclude(ctx, program, name, status, err)
}

// Conclude reports how a verb has ended, and returns the exit status.
func Conclude(ctx context.Context, program, verb string, status int, err error) int {
	switch {
	case errors.Is(err, flag.ErrHelp):
		return ExitOK
	case ctx.Err() != nil:
		fmt.Fprintf(os.Stderr, "\n%s: interrupted; all child processes have been stopped\n", program)
		return ExitInterrupted
	case err != nil:
		fmt.Fprintf(os.Stderr, "%s %s: %v\n", program, verb, err)
		return max(status, ExitUsage)
	}
	return status
}
