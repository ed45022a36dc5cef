package targets

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/rig/describe"
)

// startScript is the script that starts a store, unless make builds it.
const startScript = "start.sh"

// buildsStore reports whether the store is a Go program that we build.
func (r Runner) buildsStore(vars variables) bool {
	return r.InClone && vars["RUN"] == "" && !goStoreOf(vars).hasOnlyScript()
}

// storeFlags returns the last arguments of try or launch, which say how to start the store. It builds a Go program first.
func (r Runner) storeFlags(ctx context.Context, verb string, g goal, vars variables) ([]string, error) {
	if r.buildsStore(vars) {
		program, err := goStoreOf(vars).build(ctx, verb, g)
		return []string{"--", program}, err
	}
	mine := cmdline.ExpandHome(vars["MINE"])
	if r.InClone && vars["RUN"] == "" {
		mine = goStoreOf(vars).folder // make has a default of its own
	}
	flags := append(cmdline.Optional("-in", mine), "--")
	if run := vars["RUN"]; run != "" {
		return slices.Concat(flags, commandOf(ctx, run, mine)), nil
	}
	script := filepath.Join(mine, startScript)
	if _, err := os.Stat(script); err != nil {
		return nil, fmt.Errorf(`there is no %s to start your store.
  To begin a store:     %[2]s new python
  If you have one:      echo 'exec python3 main.py' >%[4]s
  If it is elsewhere:   %[2]s %[3]s MINE=../other`, script, r.Command, verb, describe.Word(script))
	}
	return append(flags, "sh", startScript), nil
}

// needsShell matches a command that is more than a program and its arguments. It has a variable, an operator
// or an assignment, or it begins with a word of the shell's.
var needsShell = regexp.MustCompile("[$`;&|<>()\n]" + `|^\s*(\w+=|exec\s|\.\s)`)

// commandOf returns the words of RUN, as a shell in dir splits them. The judge then sees which program it starts.
// A command that needs a shell gets one at every start, since PORT and DIR have no values until then.
// People double a dollar sign for make, so two count as one.
func commandOf(ctx context.Context, run, dir string) []string {
	if !needsShell.MatchString(run) {
		split := exec.CommandContext(ctx, "sh", "-c", `printf '%s\000' `+run)
		split.Dir = dir
		if words, err := split.Output(); err == nil { // otherwise the store's shell says what is wrong
			return strings.Split(strings.TrimSuffix(string(words), "\x00"), "\x00")
		}
	}
	return []string{"sh", "-c", strings.ReplaceAll(run, "$$", "$")}
}
