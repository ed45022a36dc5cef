package exercise

import (
	"context"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"zeyrho/harness/internal/stories"
	"zeyrho/harness/internal/stories/debugprint"
	"zeyrho/harness/internal/stories/storyrun"
	"zeyrho/harness/internal/sys/cmdline"
	"zeyrho/harness/internal/sys/stall"
)

// This file runs a learner's code, which may print, hang and do harm.

// Harm plays the exercise's story on the sources at root. It returns the story in words, or "" if there is
// none or nobody is hurt. The story's rule is left out, because finding that is the exercise.
func (e Exercise) Harm(ctx context.Context, root string) (string, error) {
	if e.Story == "" {
		return "", nil
	}
	step, name, _ := strings.Cut(e.Story, " ")
	program, err := stories.Build(ctx, root, step, filepath.Join(cmdline.Output("stories"), step))
	if err != nil {
		return "", err
	}
	runs, err := program.PlayWanted(ctx, func(t storyrun.Run) bool { return t.Name == name })
	if err != nil || !slices.ContainsFunc(runs, storyrun.Run.Failed) {
		return "", err
	}
	told := runs[0]
	told.About.Rule = ""
	return fmt.Sprintf("%s\nIn slow motion:  make trace-%s STORY=%s\n", told.Tell(), strings.TrimPrefix(step, "0"), name), nil
}

// DivertPrints keeps what a learner prints in the steps at root from changing a verdict. Whatever this process
// has the go command build until end is called prints to .build/prints/NAME. If anything has, end returns lines that say so.
func DivertPrints(root, name string) (end func() string, err error) {
	d, err := debugprint.Divert(root, name)
	return func() string {
		d.End()
		return d.Note()
	}, err
}

// RunTests runs a test binary and returns its output. If it deadlocks or uses more processor time than cpu, it is
// ended: hang then says where, as in "spins in …", and the output ends with its stacks.
func RunTests(cmd *exec.Cmd, cpu time.Duration) (output, hang string, err error) {
	var said strings.Builder
	cmd.Stdout, cmd.Stderr = &said, &said
	stalled, err := stall.Limits{Sleep: 15 * time.Second, CPU: cpu}.Run(cmd)
	if stalled != stall.None {
		hang = stalled.Describe(said.String())
	}
	return said.String(), hang, err
}
