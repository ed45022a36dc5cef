package judge

import (
	"bufio"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/judge/grade"
	"zeyrho/harness/judge/program/syncprobe"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/util/testdir"
)

// writeSubmission makes a student's folder in dir, with script as its start.sh.
func writeSubmission(t *testing.T, dir, name, script string) {
	folder := filepath.Join(dir, name)
	require.NoError(t, os.MkdirAll(folder, 0o755))
	require.NoError(t, os.WriteFile(filepath.Join(folder, "start.sh"), []byte(script+"\n"), 0o644))
}

// startScript returns a script that starts a store.
func startScript(t *testing.T, store string) string {
	return "exec " + describe.Word(storeProgram(t, store))
}

// runGrade runs grade -json in dir and returns its sheets.
func runGrade(t *testing.T, dir string, args ...string) (sheets []grade.Sheet) {
	said, err := harnessCommand(t, dir, append(append([]string{"grade", "-json"}, args...), "--", "sh", "start.sh")...).Output()
	require.NoError(t, err)
	for line := range strings.Lines(string(said)) {
		var s grade.Sheet
		require.NoError(t, json.Unmarshal([]byte(line), &s), line)
		sheets = append(sheets, s)
	}
	return sheets
}

// neverListens is a store that never listens and ignores SIGTERM. It notes the process that it leaves in the background.
const neverListens = `trap '' TERM; sleep 600 & echo $! >>pids; wait`

func requireGone(t *testing.T, file string) {
	text := testdir.Text(t, file)
	require.NotEmpty(t, text)
	for word := range strings.FieldsSeq(text) {
		pid, err := strconv.Atoi(word)
		require.NoError(t, err)
		require.ErrorIs(t, syscall.Kill(pid, 0), syscall.ESRCH)
	}
}

func TestAClassOfTwentyGetsTheRightTable(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if _, err := exec.LookPath("python3"); err != nil {
		t.Skip("needs python3")
	}
	python := func(file string) string {
		path, err := filepath.Abs(file)
		require.NoError(t, err)
		return "exec python3 " + describe.Word(path)
	}
	stage3 := startScript(t, "03")
	const best, noSessions, noHello, unjudged = "stage 3,4,4,1,1,1,1", "stage 2,3,4,1,1,1,0", "stage 0,0,4,0,0,0,0", "not judged,,,,,,"
	class := []struct{ name, script, row, why string }{
		{"stage-1", startScript(t, "01"), "stage 1,2,4,1,1,0,0", "✗ contention"},
		{"stage-2", startScript(t, "02"), noSessions, "✗ lost-reply"},
		{"stage-3", stage3, best, ""},
		{"stage-4", startScript(t, "04"), best, ""},
		{"stage-8", startScript(t, "08"), best, ""},
		{"retries-twice", startScript(t, "a-retry-is-applied-again"), noSessions, "✗ lost-reply"},
		{"no-conditions", startScript(t, "conditions-always-hold"), noHello, "412"},
		{"no-deletes", startScript(t, "a-delete-deletes-nothing"), noHello, "✗ hello"},
		{"python", python("testdata/store.py"), noSessions, "✗ lost-reply"},
		{"python-starter", python("../../exercises/your-own-store/store.py"), noHello, "501 Not Implemented"},
		{"python-typo", `exec python3 -c 'def (:'`, unjudged, "SyntaxError"},
		{"does-not-compile", `echo 'package main; func main() { x }' >main.go; exec go run main.go`, unjudged, "undefined: x"},
		{"no-compiler", "exec no-such-compiler", unjudged, "not found"},
		{"exits", "exit 0", unjudged, "did not start"},
		{"never-ends", neverListens, unjudged, "nothing is listening"},
		{"no-script", "", unjudged, "start.sh"},
		{"a-file", "", unjudged, "no such folder"},
		{"=Doe, J", stage3, best, ""},
		{`O'Neil "Zoë" $x`, startScript(t, "02"), noSessions, "✗ lost-reply"},
		{"@says-a-formula", "echo =1+1 >&2; exit 1", unjudged, "=1+1"},
	}
	args := []string{"-stage", "3", "-start", "10s", "-csv", "marks.csv"}
	for _, s := range class {
		args = append(args, s.name)
		if s.script != "" {
			writeSubmission(t, dir, s.name, s.script)
		}
	}
	require.NoError(t, os.Mkdir(filepath.Join(dir, "no-script"), 0o755))
	require.NoError(t, os.WriteFile(filepath.Join(dir, "a-file"), nil, 0o644))

	sheets := runGrade(t, dir, args...)
	text := testdir.Text(t, filepath.Join(dir, "marks.csv"))
	rows, err := csv.NewReader(strings.NewReader(text)).ReadAll()
	require.NoError(t, err)
	require.Len(t, rows, 1+20)
	assert.Equal(t, "student,verdict,points,possible,hello,baseline,contention,lost-reply,figures,why,again,undecided", strings.Join(rows[0], ","))
	for i, s := range class {
		row := rows[i+1]
		assert.Equal(t, s.name, sheets[i].Folder)
		assert.Equal(t, s.name, strings.TrimPrefix(row[0], "'"))
		assert.NotRegexp(t, "^[=@]", row[0])
		assert.Equal(t, s.row, strings.Join(row[1:8], ","), "%s: %s", s.name, row[9])
		assert.Contains(t, row[9], s.why, s.name)
	}
	requireGone(t, filepath.Join(dir, "never-ends/pids"))

	again := exec.Command("sh", "-c", rows[19][10])
	again.Dir = dir
	said, _ := again.Output()
	assert.Equal(t, cmdline.ExitViolation, again.ProcessState.ExitCode())
	assert.Contains(t, string(said), "✗ lost-reply", rows[19][10])
}

func TestAFailureDoesNotEndTheTestsAndAMachineThatSeesNoSyncsCostsNoPoint(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	script := startScript(t, "a-retry-is-applied-again-with-a-log")
	writeSubmission(t, dir, "ada", script)
	said := requireStatusWithSyncMethod(t, syncprobe.Blind, cmdline.ExitViolation, "-json", "-stage", "4", "-in", filepath.Join(dir, "ada"), "--", "sh", "start.sh")
	var s grade.Sheet
	require.NoError(t, json.Unmarshal([]byte(said), &s), said)
	assert.Equal(t, "stage 2, 8 of 10", fmt.Sprintf("%s, %d of %d", s.Verdict, s.Points, s.Possible), s.Why)
	assert.Contains(t, s.Why, "After that: ? on-the-disk, ✗ lost-reply-and-kill")
}

func TestATeacherLearnsWhatAFolderLacksInATableThatExcelReads(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	writeSubmission(t, dir, "Zoë/kv", "exit 1")
	writeSubmission(t, dir, "bob", "exit 1")
	sheets := runGrade(t, dir, "-stage", "08", "-csv", "marks.csv", "-bom", "Zoë", "bob")
	assert.Regexp(t, `^The command names start.sh, .* "kv/start.sh": move`, sheets[0].Why)
	assert.NotContains(t, sheets[1].Why, "The command names")
	assert.Regexp(t, "^\uFEFFstudent,.*\r\n\"Zoë\",", testdir.Text(t, filepath.Join(dir, "marks.csv")))
}

func TestTheFiguresOfAChallengeAreOnTheSheet(t *testing.T) {
	t.Parallel()
	stage := stageProgram(t, 8)
	_, said := try(t, "-json", "-challenge", "reads", "-beside", stage, "-scenario", "cheap-reads", "--", stage)
	var s grade.Sheet
	require.NoError(t, json.Unmarshal([]byte(said), &s), said)
	assert.Equal(t, "fail", s.Verdict, s.Why)
	assert.Contains(t, strings.Join(s.Tests[0].Figures, "\n"), "(stage 08: ")
}

func TestAStoreThatReachesTheLimitIsStoppedWithAllItsProcesses(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	writeSubmission(t, dir, "ada", neverListens)
	s := runGrade(t, dir, "-stage", "1", "-limit", "3s", "ada")[0]
	assert.Equal(t, grade.TooSlow, s.Verdict)
	assert.Equal(t, []int{0, 2}, []int{s.Points, s.Possible})
	requireGone(t, filepath.Join(dir, "ada/pids"))
}

func TestEverySeedIsAsked(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	// Each seed starts this store twice, and from the third start on it is a wrong one.
	right := startScript(t, "01")
	wrong := startScript(t, "the-first-map-deletes-nothing")
	writeSubmission(t, dir, "ada", fmt.Sprintf("echo >>starts; [ $(wc -l <starts) -le 2 ] || %s; %s", wrong, right))
	s := runGrade(t, dir, "-stage", "1", "-seeds", "2", "ada")[0]
	assert.Equal(t, "stage 0", s.Verdict)
	assert.Equal(t, "./judge try -stage 1 -in ada -scenario hello -seed 2 -- sh start.sh", s.Again)
}

func TestAStoreDoesNotEscapeTheLaterSeedsByBeingSlow(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	writeSubmission(t, dir, "ada", neverListens)
	s := runGrade(t, dir, "-stage", "1", "-seeds", "2", "-limit", "3s", "ada")[0]
	assert.Equal(t, grade.TooSlow, s.Verdict)
	pids := testdir.Text(t, filepath.Join(dir, "ada/pids"))
	assert.Len(t, strings.Fields(pids), 2, "a start for each seed")
}

func TestAnInterruptedRunGoesOnWhereItStopped(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	store := startScript(t, "the-first-map-deletes-nothing") // it fails hello, so it starts once
	for _, name := range []string{"ada", "bob"} {
		writeSubmission(t, dir, name, "echo "+name+" >>../starts; "+store)
	}
	writeSubmission(t, dir, "cy", neverListens)
	cmd := harnessCommand(t, dir, "grade", "-csv", "marks.csv", "ada", "bob", "cy", "--", "sh", "start.sh")
	progress, err := cmd.StderrPipe()
	require.NoError(t, err)
	require.NoError(t, cmd.Start())
	for lines := bufio.NewScanner(progress); lines.Scan(); {
		if lines.Text() == "Judging cy (3 of 3) …" {
			require.NoError(t, cmd.Process.Signal(os.Interrupt))
		}
	}
	require.Error(t, cmd.Wait())
	require.Equal(t, cmdline.ExitInterrupted, cmd.ProcessState.ExitCode())
	marks := testdir.Text(t, filepath.Join(dir, "marks.csv"))
	assert.Regexp(t, `(?m)^"cy","not judged",.*Not judged yet`, marks)

	startsAfter := func() string {
		require.Len(t, runGrade(t, dir, "ada", "bob", "cy"), 3)
		return strings.Join(strings.Fields(testdir.Text(t, filepath.Join(dir, "starts"))), " ")
	}
	writeSubmission(t, dir, "bob", "echo bob-changed >>../starts; exit 1")
	writeSubmission(t, dir, "cy", "echo cy >>../starts; exit 1")
	assert.Equal(t, "ada bob bob-changed cy", startsAfter())
	assert.Equal(t, "ada bob bob-changed cy ada bob-changed cy", startsAfter(), "after a complete run, the next starts afresh")
}

func TestAReportThatCannotBeWrittenEndsTheRunAfterTheFirstStore(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	for _, name := range []string{"ada", "bob"} {
		writeSubmission(t, dir, name, "echo "+name+" >>../starts; exit 1")
	}
	said, err := harnessCommand(t, dir, "grade", "-markdown", "ada", "ada", "bob", "--", "sh", "start.sh").CombinedOutput()
	require.Error(t, err)
	assert.Equal(t, 1, strings.Count(string(said), "is a directory"), string(said))
	assert.Equal(t, "ada\n", testdir.Text(t, filepath.Join(dir, "starts")))
}

func TestGradeRefusesWhatMakesNoSense(t *testing.T) {
	for args, want := range map[string]string{
		".":                                "how do they start",
		"-- true":                          "which stores",
		"nobody -- true":                   `no folder "nobody"`,
		". -stage 9 -- true":               "the stages are 1 to 8",
		". -seeds 0 -- true":               "at least 1",
		". -bom -- true":                   "name one",
		". -stage 09 -- true":              "1 to 8",
		". -limit 0 -- true":               "-limit",
		". -start 0 -- true":               "-start",
		". -challenge paxos -- true":       "choose from",
		". -challenge reads -stage 4 -- x": "leave out -stage",
	} {
		_, err := Grade(t.Context(), strings.Fields(args))
		assert.ErrorContains(t, err, want, args)
	}
}
