package layout_test

import (
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/util/testdir"
)

// The first help that a newcomer gets has to be right where nothing builds.
func TestTheDoctorSeesWhyNothingBuilds(t *testing.T) {
	for setting, advice := range map[string]string{
		"GO111MODULE=off":     "unset GO111MODULE",
		"GOFLAGS=-mod=vendor": "unset GOFLAGS",
	} {
		doctor := exec.Command("sh", "../../scripts/doctor.sh")
		doctor.Env = append(os.Environ(), setting)
		said, err := doctor.CombinedOutput()
		require.Error(t, err, setting)
		require.Contains(t, string(said), "MISSING  build", setting)
		require.Contains(t, string(said), advice)
	}
}

func TestTheDoctorNamesTheSettingThatSelectsAnotherGo(t *testing.T) {
	stale := t.TempDir()
	require.NoError(t, os.WriteFile(stale+"/VERSION", []byte("go1.22.2\n"), 0o644))
	for _, setting := range []string{"GOROOT=" + stale, "GOROOT=" + stale + "/deleted", "GOTOOLCHAIN=go1.26.8"} {
		doctor := exec.Command("sh", "../../scripts/doctor.sh")
		doctor.Env = append(os.Environ(), setting, "GOPROXY=off")
		said, err := doctor.CombinedOutput()
		require.Error(t, err, setting)
		require.Regexp(t, `MISSING +go +`+regexp.QuoteMeta(setting), string(said))
	}
}

// oldGo returns a folder with a program that pretends to be an old Go, with which everything builds.
// Its own GOROOT has no file VERSION, which the doctor must accept.
func oldGo(t *testing.T) string {
	old := t.TempDir()
	require.NoError(t, os.WriteFile(old+"/go", []byte(`#!/bin/sh
case "$*" in
version) echo go version go1.25.5 linux/amd64 ;;
"env GOROOT") echo /usr/lib/go-without-a-version-file ;;
"env GOTOOLCHAIN") echo "$GOTOOLCHAIN" ;;
*"try -sight") echo "${ZEYRHO_SIGHT:-power}" ;;
esac
`), 0o755))
	return old
}

func TestTheDoctorSaysWhatTheJudgeCanSee(t *testing.T) {
	for sight, said := range map[string]string{"power": "ok +fsync +power", "cache": "optional fsync +cache", "blind": "optional fsync +blind"} {
		doctor := exec.Command("sh", "../../scripts/doctor.sh")
		doctor.Env = append(os.Environ(), "PATH="+oldGo(t)+":"+os.Getenv("PATH"), "GOTOOLCHAIN=auto", "ZEYRHO_SIGHT="+sight)
		text, err := doctor.CombinedOutput()
		require.NoError(t, err, "%s", text)
		require.Regexp(t, said, string(text))
		for _, words := range []string{"cannot test whether", "development container"} {
			require.Equal(t, sight != "power", strings.Contains(string(text), words), "%s", text)
		}
	}
}

func TestTheDoctorSeesWhetherAnOldGoMayGetANewOne(t *testing.T) {
	old := oldGo(t)
	for setting, said := range map[string]string{"local": "MISSING  go ", "go1.25.5+path": "MISSING  go ", "auto": "on first use"} {
		doctor := exec.Command("sh", "../../scripts/doctor.sh")
		doctor.Env = append(os.Environ(), "PATH="+old+":"+os.Getenv("PATH"), "GOTOOLCHAIN="+setting)
		text, err := doctor.CombinedOutput()
		require.Contains(t, string(text), said, setting)
		require.Equal(t, setting != "auto", err != nil, "%s", text)
	}
}

func TestTheDoctorSaysThatExercisesNeedARepository(t *testing.T) {
	download := t.TempDir()
	require.NoError(t, os.CopyFS(download+"/harness/scripts", os.DirFS("../../scripts")))
	require.NoError(t, os.WriteFile(download+"/go.mod", []byte("go 1.25\n"), 0o644))
	doctorAfter := func(command string) string {
		doctor := exec.Command("sh", "-ec", command+"; sh harness/scripts/doctor.sh")
		doctor.Dir = download
		doctor.Env = append(os.Environ(), "PATH="+oldGo(t)+":"+os.Getenv("PATH"), "GIT_CONFIG_GLOBAL="+os.DevNull)
		said, err := doctor.CombinedOutput()
		require.NoError(t, err, "the steps need no repository: %s", said)
		return string(said)
	}

	said := doctorAfter("true")
	require.Regexp(t, `optional \.git .*exercises and hunts need it`, said)
	require.NotContains(t, said, "Everything you need")

	require.Regexp(t, `optional \.git .*no commit`, doctorAfter("git init"))

	said = doctorAfter("git -c user.name=Pat -c user.email=pat@localhost commit --allow-empty -m start")
	require.Regexp(t, `ok +\.git`, said)
	require.Contains(t, said, "Everything you need")
}

func TestTheDoctorNamesToolsThatAreTooOld(t *testing.T) {
	t.Setenv("PATH", oldGo(t)+":"+os.Getenv("PATH"))
	t.Setenv("GOTOOLCHAIN", "auto")
	replaceProgram(t, "mkdocs", "true")
	replaceProgram(t, "git", "echo git version 2.27.0")
	replaceProgram(t, "javac", "echo javac 1.8.0_472 >&2")
	replaceProgram(t, "rustc", "echo rustc 1.57.0")
	said, err := exec.Command("sh", "../../scripts/doctor.sh").CombinedOutput()
	require.Error(t, err)
	require.Regexp(t, `(?s)MISSING +git .* 2.28 or later.*optional javac .* 11 or later.*optional rustc .* 1.58 or later`, string(said))
}

func TestTheDoctorAgreesWithTheREADMEOnWhatIsTested(t *testing.T) {
	require.Contains(t, testdir.Text(t, root+"/README.md"), "macOS and WSL2 should work, but are untested")
	t.Setenv("PATH", oldGo(t)+":"+os.Getenv("PATH"))
	t.Setenv("GOTOOLCHAIN", "auto")
	replaceProgram(t, "mkdocs", "true")
	for system, want := range map[string]string{"Darwin": `ok +system +macOS: untested`, "FreeBSD": `untested \(we test only on Linux\)`} {
		replaceProgram(t, "uname", "echo "+system)
		said, err := exec.Command("sh", "../../scripts/doctor.sh").CombinedOutput()
		require.NoError(t, err, "%s", said)
		require.Regexp(t, want, string(said))
	}
}
