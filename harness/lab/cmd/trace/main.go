// Trace plays a step's story move by move, for make trace-N. For make sandbox-N it has no story, and
// the reader makes all the moves (sandbox.go).
//
// It builds the step's stories from the working copy. A story is played at once and shown slowly
// (session.go). When the reader takes over, all moves so far are played again with each new one
// (takeover.go). So undo only has to forget a move, and a bad line changes nothing. For the verb why,
// they are played by a second program, in which the heart reports each line that it runs (why.go).
package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"zeyrho/harness/lab/change"
	"zeyrho/harness/lab/player"
	"zeyrho/harness/lab/story/storyrun"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/util/progress"
)

const usage = `usage: make trace-N [STORY=NAME]
   or: make sandbox-N
   or: make sandbox-7 RAFT=plain

The first lists the step's stories and plays one, a move for each Enter. In a
sandbox, you make all the moves yourself.`

func main() {
	args := os.Args[1:]
	if len(args) == 1 && (args[0] == "-h" || args[0] == "--help") {
		fmt.Println(usage)
		return
	}
	isPlain := len(args) == 2 && args[0] == "-plain-sandbox"
	isSandbox := len(args) == 2 && args[0] == "-sandbox" || isPlain
	verb := "trace"
	if isSandbox {
		verb, args = "sandbox", args[1:]
	}
	if len(args) == 0 || len(args) > 2 {
		fmt.Fprintln(os.Stderr, usage)
		os.Exit(cmdline.ExitUsage)
	}

	ctx, stop := untilEnded()
	step, _, _ := strings.Cut(filepath.Base(args[0]), "-")
	status, err := trace(ctx, step, strings.Join(args[1:], ""), isSandbox, isPlain)
	status = cmdline.Conclude(ctx, "make", verb, status, err)
	stop()
	os.Exit(status)
}

func trace(ctx context.Context, step, name string, isSandbox, isPlain bool) (status int, err error) {
	root, err := os.Getwd()
	if err != nil {
		return cmdline.ExitUsage, err
	}
	scratch, err := newScratch()
	if err != nil {
		return cmdline.ExitUsage, err
	}
	defer os.RemoveAll(scratch)

	s := &session{root: root, step: step, scratch: scratch, out: os.Stdout, isSandbox: isSandbox, isPlain: isPlain}
	if err := s.build(ctx); err != nil {
		return cmdline.ExitUsage, err
	}
	err = s.run(ctx, os.Stdin, name)
	return s.status(), err
}

// newScratch makes a folder next to the harness's other programs. The temporary folder may be
// mounted so that nothing in it can run.
func newScratch() (string, error) {
	parent, err := filepath.Abs(cmdline.Output("traces"))
	if err != nil {
		return "", err
	}
	if err := os.MkdirAll(parent, 0o755); err != nil {
		return "", err
	}
	return os.MkdirTemp(parent, "")
}

// build compiles the step's stories, and finds what the reader has changed.
func (s *session) build(ctx context.Context) (err error) {
	ctx, stop := interruptible(ctx)
	defer stop()
	bar := progress.New(1)
	bar.Show(0, "building step "+s.step+" from your working copy")
	defer bar.Clear()
	s.program, err = player.Build(ctx, s.root, s.step, filepath.Join(s.scratch, "stories"))
	s.change = change.Find(ctx, s.root, s.step)
	if len(s.change.WithCommits().Packages()) > 0 || s.change.IsHunt {
		s.program.Env = []string{storyrun.ChangedVariable + "=1"}
	}
	return inWords(err)
}
