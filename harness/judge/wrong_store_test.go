package judge

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/judge/mistakes"
	"zeyrho/harness/judge/program/syncprobe"
)

var (
	builder      mistakes.Builder
	setUpBuilder sync.Once
)

// storeCommand returns the command that runs a diff in package mistakes, or a folder in solutions/from-scratch.
func storeCommand(t testing.TB, name string) []string {
	t.Helper()
	root := repository(t)
	setUpBuilder.Do(func() { builder.Root, builder.Dir = root, programDir })
	machine.RLock()
	command, err := builder.Command(name)
	machine.RUnlock()
	require.NoError(t, err)
	if _, err := exec.LookPath(command[0]); err != nil && !filepath.IsAbs(command[0]) {
		t.Skip("needs ", command[0])
	}
	return command
}

// storeProgram is storeCommand for a store in Go. The source is in the program's folder.
func storeProgram(t testing.TB, name string) string {
	t.Helper()
	return storeCommand(t, name)[0]
}

func stageProgram(t testing.TB, stage int) string {
	t.Helper()
	return storeProgram(t, fmt.Sprintf("%02d", stage))
}

// stageOf returns the stage that a store is, or that it changes.
func stageOf(t testing.TB, name string) string {
	if d, err := mistakes.Named(name); err == nil {
		name = d.On
	}
	stage, err := strconv.Atoi(name)
	require.NoError(t, err)
	return fmt.Sprint(stage)
}

func diffsIn(t testing.TB, folders ...string) []mistakes.Diff {
	t.Helper()
	all, err := mistakes.In(folders...)
	require.NoError(t, err)
	require.NotEmpty(t, all)
	return all
}

// redCase is a wrong store, and a test that must fail it.
type redCase struct {
	mistakes.Red
	store mistakes.Diff
}

// redCases returns the cases that the headers in some folders describe.
func redCases(t testing.TB, folders ...string) (all []redCase) {
	t.Helper()
	for _, d := range diffsIn(t, folders...) {
		require.NotEmpty(t, d.Red, `%s needs a line "Red: TEST"`, d.File())
		for _, red := range d.Red {
			all = append(all, redCase{red, d})
		}
	}
	return all
}

// casesOf returns those of cases that are for a test.
func casesOf(test string, cases []redCase) []redCase {
	return slices.DeleteFunc(slices.Clone(cases), func(c redCase) bool { return c.Test != test })
}

// skipIfBlind skips a case whose mistake this machine cannot show.
func (c redCase) skipIfBlind(t *testing.T) {
	if c.NeedsPower {
		needSyncMethod(t, syncprobe.Power)
	}
}
