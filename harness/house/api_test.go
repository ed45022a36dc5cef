package house_test

import (
	"go/types"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/tools/go/packages"
)

// lastRelease is the commit whose API must keep working. Raise it after each release.
const lastRelease = "685c02d01fdc7034ae052bc4c370b8ebad0d50d0"

// firstCommit is in every clone that has the whole history.
const firstCommit = "be555dc2155f82a0f6d6c9f7897dda58bd0bf336"

func TestTheAPIOfTheLastReleaseStillWorks(t *testing.T) {
	if _, status := runIn(t, root, "git", "cat-file", "-e", lastRelease); status != 0 {
		_, status = runIn(t, root, "git", "cat-file", "-e", firstCommit)
		require.NotZero(t, status, "the history is whole, and has no commit %s: correct lastRelease", lastRelease)
		t.Skipf("needs the commit of the last release, %.8s, so the API was not compared. In a shallow clone: git fetch --unshallow", lastRelease)
	}
	const released = ".build/release" // the path never changes, so that Go can reuse what it has built
	t.Cleanup(func() { assert.NoError(t, os.RemoveAll(filepath.Join(root, released))) })
	output(t, root, "sh", "-ec", `rm -rf "$0"; mkdir -p "$0"; git archive "$1" | tar -xf - -C "$0"`, released, lastRelease)

	if changes := breakingChanges(t, filepath.Join(root, released), root); len(changes) > 0 {
		t.Errorf("These changes break programs that use release %.8s. Keep the old declarations in the package's compat.go:\n%s",
			lastRelease, strings.Join(changes, "\n"))
	}
}

func TestOnlyWhatBreaksAnotherProgramIsABreakingChange(t *testing.T) {
	const head = "package p\nimport \"zeyrho/steps/p/internal/r\"\ntype R = r.Run\n"
	before := tinyCourse(t, map[string]string{
		"steps/p/p.go":            head + "func Changed(int) {}\nfunc Removed() {}",
		"steps/p/internal/r/r.go": "package r\ntype Run struct{}\nfunc (*Run) Must() {}\nfunc Hidden() {}",
		"steps/gone/gone.go":      "package gone",
		"exercises/q/q.go":        "package q\nfunc Hidden() {}",
		"harness/main.go":         "package main\nfunc main() {}\nfunc Hidden() {}",
	})
	after := tinyCourse(t, map[string]string{
		"steps/p/p.go":            head + "func Changed(string) {}\nfunc Added() {}",
		"steps/p/internal/r/r.go": "package r\ntype Run struct{}",
		"harness/main.go":         "package main\nfunc main() {}",
	})
	assert.ElementsMatch(t, []string{
		"- ./steps/p.Changed: changed from func(int) to func(string)",
		"- ./steps/p.Removed: removed",
		"- ./steps/p/internal/r.(*Run).Must: removed",
		"- package zeyrho/steps/gone: removed",
	}, breakingChanges(t, before, after))
}

// breakingChanges returns what apidiff finds between two copies of the module, as far as other programs can use it.
func breakingChanges(t *testing.T, before, after string) []string {
	apidiff := output(t, root, "sh", "-ec", "here=harness/scripts; . $here/checklist.sh; linter -n apidiff")
	api := filepath.Join(t.TempDir(), "api")
	output(t, before, apidiff, "-m", "-w", api, "zeyrho")
	report := output(t, after, apidiff, "-m", "-incompatible", "-allow-internal", api, "zeyrho")

	public := publicNames(t, before)
	return slices.DeleteFunc(strings.Split(report, "\n"), func(change string) bool { return !public.MatchString(change) })
}

// publicNames matches apidiff's lines on the importable packages of steps/ and harness/, and on the members of
// any type that those offer through an alias.
func publicNames(t *testing.T, dir string) *regexp.Regexp {
	all, err := packages.Load(&packages.Config{Dir: dir, Mode: packages.NeedName | packages.NeedTypes}, "./steps/...", "./harness/...")
	require.NoError(t, err)
	prefix := func(p *types.Package) string {
		return regexp.QuoteMeta("." + strings.TrimPrefix(p.Path(), "zeyrho") + ".")
	}

	var patterns []string
	for _, p := range all {
		if p.Name == "main" || strings.Contains(p.PkgPath+"/", "/internal/") {
			continue
		}
		patterns = append(patterns, prefix(p.Types), "package "+p.PkgPath+":")
		for _, name := range p.Types.Scope().Names() {
			if target := aliasTarget(p.Types.Scope().Lookup(name)); target != nil {
				patterns = append(patterns, prefix(target.Pkg())+`(\(\*)?`+target.Name()+`[.)[]`)
			}
		}
	}
	return regexp.MustCompile(`(^- |method set of \*?)(` + strings.Join(patterns, "|") + ")")
}

// aliasTarget returns the declared type for which o is an exported alias, or nil.
func aliasTarget(o types.Object) *types.TypeName {
	_, isAlias := o.Type().(*types.Alias)
	target, isNamed := types.Unalias(o.Type()).(*types.Named)
	if !o.Exported() || !isAlias || !isNamed || target.Obj().Pkg() == nil {
		return nil
	}
	return target.Obj()
}

// output returns what a command prints. The command must succeed.
func output(t *testing.T, dir string, command ...string) string {
	t.Helper()
	var complaints strings.Builder
	cmd := exec.CommandContext(t.Context(), command[0], command[1:]...)
	cmd.Dir, cmd.Stderr = dir, &complaints
	out, err := cmd.Output()
	require.NoError(t, err, "%s:\n%s", command, &complaints)
	return strings.TrimSpace(string(out))
}
