// Sandbox04 is make sandbox-4: the reader's copy of step 04, on a simulated disk whose syncs she ends.
//
// Her code may panic or loop, so it never runs in the process that has the prompt. For each line, a
// child plays all the moves so far, and prints what the last one does. To undo is to forget a move.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"

	"github.com/fatih/color"

	"zeyrho/harness/internal/stories/prompt"
	"zeyrho/harness/internal/sys/cmdline"
	"zeyrho/harness/internal/sys/stacktrace"
)

// exitRefused is the status of a child that has refused its last move. A panic exits with 2.
const exitRefused = 1

const help = `  Alice: put KEY VALUE [if absent]  any client writes; VALUE is one word
  Alice: get KEY                    any client reads
  sync                              the disk finishes the sync that is under way
  kill                              the store's process dies
  power-loss                        the machine dies, and the page cache with it
  start                             the store starts again
  undo, quit                        take back a move; leave
`

func main() {
	switch args := os.Args[1:]; {
	case len(args) > 0 && args[0] == "-play":
		if err := play(args[1:]); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(exitRefused)
		}
	case cmdline.AsksForHelp(args):
		fmt.Print("usage: make sandbox-4\n\n", help)
	default:
		ctx, stop := prompt.UntilEnded()
		status, err := converse(ctx)
		status = cmdline.Conclude(ctx, "make", "sandbox-4", status, err)
		stop()
		os.Exit(status)
	}
}

func converse(ctx context.Context) (status int, err error) {
	fmt.Println("This is your copy of step 04, and you are its disk. help lists the moves.")
	var g game
	if err := g.replay(ctx, redraw); err != nil {
		return cmdline.ExitUsage, err
	}
	p := prompt.New(os.Stdin, os.Stdout, nil)
	defer p.Close()
	p.Play(ctx, &g)
	return p.Status(), nil
}

// game is a prompt.Game.
type game struct{ moves []string }

func (g *game) Move(ctx context.Context, line string) error {
	err := g.replay(ctx, line)
	if err == nil {
		g.moves = append(g.moves, line)
	}
	return err
}

func (g *game) Undo(ctx context.Context) error {
	last := len(g.moves) - 1
	if last < 0 {
		return errors.New("this is the beginning")
	}
	fmt.Println("undone:", g.moves[last])
	g.moves = g.moves[:last]
	return g.replay(ctx, redraw)
}

func (g *game) Help(context.Context, string) error {
	_, err := fmt.Print(help)
	return err
}

// replay has a child play the moves so far, and then move.
func (g *game) replay(ctx context.Context, move string) error {
	self, err := os.Executable()
	if err != nil {
		return err
	}
	child := exec.CommandContext(ctx, self, "-play")
	child.Args = append(append(child.Args, g.moves...), move)
	var complaint strings.Builder
	child.Stderr = &complaint
	out, err := child.Output()
	reason, _, _ := strings.Cut(complaint.String(), "\n")
	switch {
	case err == nil:
		fmt.Print(strings.ReplaceAll(string(out), "\n✗", "\n"+color.RedString("✗")))
		return nil
	case child.ProcessState.ExitCode() == exitRefused:
		return errors.New(strings.TrimSpace(complaint.String()))
	case reason != "":
		return fmt.Errorf("that move crashes the store%s: %s", stacktrace.Crashed(complaint.String()), reason)
	}
	return errors.Join(ctx.Err(), err)
}
