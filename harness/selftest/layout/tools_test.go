package layout_test

import (
	"os"
	"os/exec"
	"regexp"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/util/testdir"
)

// replaceProgram puts a script first in the PATH, until the test ends.
func replaceProgram(t *testing.T, name, script string) {
	bin := t.TempDir()
	require.NoError(t, os.WriteFile(bin+"/"+name, []byte("#!/bin/sh\n"+script+"\n"), 0o755))
	t.Setenv("PATH", bin+":"+os.Getenv("PATH"))
}

func TestAnOldGoIsToldWhatIsNeeded(t *testing.T) {
	dir := tinyCourse(t, nil)
	for version, isOld := range map[string]bool{
		"go1.9": true, "go1.19.8": true, "go1.26.8": true,
		"go1.27.0": false, "go1.27.1-X:nodwarf5": false, "go1.100rc1": false, "devel go1.28-abcdef": false,
	} {
		replaceProgram(t, "go", "echo go version "+version+" linux/amd64")
		said, status := typeInCourse(t, dir, "make go")
		assert.Equal(t, isOld, status != 0, "%s: %s", version, said)
		if isOld {
			assert.Contains(t, said, "too old: the course needs Go 1.27 or later")
		}
	}
}

func TestTheReadmeNamesTheGoThatItNeeds(t *testing.T) {
	version := regexp.MustCompile(`(?m)^go (\d+\.\d+)`).FindStringSubmatch(testdir.Text(t, root+"/go.mod"))
	require.NotNil(t, version)
	assert.Contains(t, testdir.Text(t, root+"/README.md"), version[1]+" or later")
}

func TestACheckThatCouldNotLookDoesNotPass(t *testing.T) {
	dir := tinyCourse(t, nil)
	replaceProgram(t, "go", `[ "$1" != list ]`)
	replaceProgram(t, "gofmt", "exit 1")
	for _, line := range []string{
		"make test", "make test FULL=1", "make check PARTS=simulator", "make check PARTS=race",
		". harness/scripts/gotest.sh; formatted .; finish",
	} {
		said, status := typeInCourse(t, dir, line)
		assert.NotZero(t, status, "%s: %s", line, said)
	}
}

func TestAFailedBuildBlamesTheReaderOnlyForAChange(t *testing.T) {
	dir := tinyCourse(t, map[string]string{"steps/01-map/main.go": "package main\n\nimport _ \"missing\"\n"})
	said, status := typeInCourse(t, dir, "git init -q; git add .; git -c user.name=a -c user.email=a@b commit -qm x; make fresh-1")
	assert.NotZero(t, status)
	assert.Regexp(t, `Run make doctor.*\nFAIL: cannot build steps/01-map`, said, "the step is built before its data is deleted")
	assert.NotContains(t, said, "changed")

	said, _ = typeInCourse(t, dir, "echo slip >>steps/01-map/main.go; make run-1")
	assert.Contains(t, said, "what you have changed")
	said, _ = typeInCourse(t, dir, "GOOS=windows sh harness/scripts/run.sh ./steps/01-map")
	assert.Contains(t, said, "WSL2")
}

func TestAProgramKeepsItsStatusIfTheTerminalCannotBeRestored(t *testing.T) {
	dir := tinyCourse(t, map[string]string{"steps/01-map/main.go": "package main\n\nimport \"os\"\n\nfunc main() { os.Exit(len(os.Args) - 1) }\n"})
	replaceProgram(t, "stty", `[ "$1" = -g ] && echo "state $$" || { echo "stty: invalid argument" >&2; exit 1; }`)
	for arguments, want := range map[string]int{"": 0, "a b c": 3} {
		said, status := typeInCourse(t, dir, "sh harness/scripts/run.sh ./steps/01-map "+arguments)
		assert.Equal(t, want, status, said)
		assert.NotContains(t, said, "invalid argument")
	}
}

func TestALeftoverGOARCHIsNamed(t *testing.T) {
	said, status := typeInCourse(t, tinyCourse(t, nil), "GOARCH=wasm make run-1")
	assert.NotZero(t, status)
	assert.Contains(t, said, "unset GOOS GOARCH")
}

func TestOnlyABrokenCCompilerTurnsCgoOff(t *testing.T) {
	dir := tinyCourse(t, map[string]string{"show.mk": "show: ; @go env CGO_ENABLED\n"})
	for cc, want := range map[string]string{"true": "1\n", "false": "0\n"} {
		said, _ := typeInCourse(t, dir, "CGO_ENABLED=1 CC="+cc+" make -f Makefile -f show.mk show")
		assert.Equal(t, want, said, cc)
	}
}

// The sh of macOS is bash 3.2. Under -e, it ends a script when a program run by the builtin "command" fails, even in a condition.
func TestNoScriptRunsAProgramThroughTheBuiltinCommand(t *testing.T) {
	const word = "command"
	grep := exec.Command("git", "grep", "-nE",
		"-e", `(^|[;&|({!]|[[:space:]](if|then|else|do|while|until))[[:space:]]*`+word+` +[a-z"$]`,
		"--and", "--not", "-e", `^[[:space:]]*#`, "--", "*.sh", "*.mk", "Makefile", ".ci")
	inGo := exec.Command("git", "grep", "-nE", `[;&|({!`+"`"+`][[:space:]]*`+word+` git `, "--", "*.go")
	for _, cmd := range []*exec.Cmd{grep, inGo} {
		cmd.Dir = root
		found, _ := cmd.CombinedOutput() // it fails if it finds nothing
		assert.Empty(t, string(found), "write env in its place")
	}
}
