package main

import (
	"debug/buildinfo"
	"encoding/json"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/judge/course"
	"zeyrho/harness/util/slow"
	"zeyrho/harness/util/testdir"
)

// These tests are for what the pages from scratch rest on: the stages and the two verbs of make.

const stages = "../../../../solutions/from-scratch/"

// typeMake types make in the root of the repository. It returns what make says, and whether it
// succeeds.
func typeMake(t *testing.T, args ...string) (said string, ok bool) {
	t.Helper()
	lookAtSources(t, "../../../..")
	cmd := exec.CommandContext(t.Context(), "make", args...)
	cmd.Dir = "../../../.."
	cmd.Env = append(os.Environ(), "MAKEFLAGS=", "MAKELEVEL=", "NO_COLOR=1")
	out, err := cmd.CombinedOutput()
	return string(out), err == nil
}

func makeSucceeds(t *testing.T, args ...string) string {
	said, ok := typeMake(t, args...)
	require.True(t, ok, "make %q\n%s", args, said)
	return said
}

func makeFails(t *testing.T, args ...string) string {
	said, ok := typeMake(t, args...)
	require.False(t, ok, "make %q\n%s", args, said)
	return said
}

func stageFiles(t *testing.T, folder string) map[string]string {
	t.Helper()
	files, err := goFiles(folder)
	require.NoError(t, err)
	return files
}

func TestEveryStageHasAPageAndTheGivenFile(t *testing.T) {
	folders, err := filepath.Glob(stages + "0?")
	require.NoError(t, err)
	require.Len(t, folders, 8)
	for _, folder := range folders {
		assert.Equal(t, stageFiles(t, folders[0])["http.go"], stageFiles(t, folder)["http.go"], folder)
		pages, err := filepath.Glob("../../../../docs/from-scratch/" + filepath.Base(folder) + "-*.md")
		require.NoError(t, err)
		assert.Len(t, pages, 1, folder)
	}
}

func TestScratchStartsAFolder(t *testing.T) {
	mine := filepath.Join(t.TempDir(), "my new", "store")
	said := makeSucceeds(t, "scratch", "MINE="+mine)
	assert.Contains(t, said, "Read docs/from-scratch/01-map.md")
	assert.Contains(t, said, "make judge-1 MINE='"+mine+"'")
	assert.Equal(t, []string{"http.go", "main.go"}, slices.Sorted(maps.Keys(stageFiles(t, mine))))
	assert.FileExists(t, filepath.Join(mine, "go.mod"))

	said = makeFails(t, "judge-1", "MINE="+mine)
	assert.Contains(t, said, "✗ hello")

	require.NoError(t, os.Remove(filepath.Join(mine, "main.go")))
	said = makeFails(t, "judge-1", "MINE="+mine)
	assert.Contains(t, said, "There is no func main")
}

func TestScratchGivesEverythingAroundARaft(t *testing.T) {
	mine := t.TempDir()
	said := makeSucceeds(t, "scratch", "FROM=raft", "MINE="+mine)
	assert.Contains(t, said, "make judge-raft MINE="+mine)
	for _, name := range []string{"http.go", "store.go", "session.go"} {
		assert.Equal(t, stageFiles(t, stages+"07")[name], stageFiles(t, mine)[name], "exercises/your-own-raft/%s must be stage 07's", name)
	}
	assert.FileExists(t, filepath.Join(mine, "course", "labrpc", "labrpc.go"))
	assert.NoFileExists(t, filepath.Join(mine, "host_test.go"))

	said = makeFails(t, "judge-raft", "MINE="+mine, "MAP=Success=OK")
	assert.Contains(t, said, "no Raft is connected yet: edit connect.go")
	assert.Contains(t, said, "make judge-raft MINE="+mine+" MAP=Success=OK ONLY=messages")
}

func TestScratchGivesOurAnswerToEachPart(t *testing.T) {
	for _, name := range course.Parts() {
		mine := t.TempDir()
		said := makeSucceeds(t, "scratch", "FROM="+name, "MINE="+mine)
		assert.Contains(t, said, "make judge-"+name+" MINE="+mine)
		assert.Equal(t, stageFiles(t, stages+name), stageFiles(t, mine))
		assert.Equal(t, stageFiles(t, stages+"08")["http.go"], stageFiles(t, mine)["http.go"], "a part must not change the given file")
		assert.FileExists(t, filepath.Join(mine, "go.mod"))
	}
}

func TestRunningAPartWithoutAProgramSaysHowToGetOne(t *testing.T) {
	nowhere := filepath.Join(t.TempDir(), "nowhere")
	for _, name := range course.Parts() {
		said := makeFails(t, "run-"+name, "MINE="+nowhere)
		assert.Contains(t, said, "There is no Go program")
		assert.Contains(t, said, "make scratch FROM=8 MINE="+nowhere)
		assert.Contains(t, said, "make run-"+name+" RUN=")
	}
	assert.NoDirExists(t, nowhere)
}

func TestTheSimulatorSendsSeveralGroupsToTheJudge(t *testing.T) {
	for _, name := range []string{"shards", "two-phase-commit", "coordinator"} {
		said := makeFails(t, "sim-"+name, "MINE=../other")
		assert.Contains(t, said, "make judge-"+name+" MINE=../other")
	}
}

func TestScratchOverwritesNothing(t *testing.T) {
	for _, name := range []string{"http.go", "store.go", "go.mod"} {
		mine := t.TempDir()
		require.NoError(t, os.WriteFile(filepath.Join(mine, name), []byte("mine"), 0o644))
		said := makeFails(t, "scratch", "FROM=4", "MINE="+mine)
		assert.Contains(t, said, "make scratch FROM=4 MINE=../another")
		said = makeFails(t, "scratch", "FROM=4", "MINE="+mine+"/new/..")
		assert.Contains(t, said, "a folder that does not exist")
		assert.Equal(t, map[string]string{name: "mine"}, testdir.Files(t, mine))
	}
}

func TestScratchWritesEachStarterAndOverwritesNoneOfItsFiles(t *testing.T) {
	for language, files := range map[string]map[string]string{
		"javascript": {"store.js": "createServer", "start.sh": "\nexec node store.js\n"},
		"java":       {"Store.java": "class Store", "start.sh": "\nexec java "},
		"rust":       {"store.rs": "fn main", "Cargo.toml": "[package]", "start.sh": "cargo rustc"},
	} {
		mine := filepath.Join(t.TempDir(), "my store")
		makeSucceeds(t, "scratch", "IN="+language, "MINE="+mine)
		written := testdir.Files(t, mine)
		assert.Len(t, written, len(files), language)
		for name, part := range files {
			assert.Contains(t, written[name], part)

			taken := t.TempDir()
			require.NoError(t, os.WriteFile(filepath.Join(taken, name), []byte("mine"), 0o644))
			assert.Contains(t, makeFails(t, "scratch", "IN="+language, "MINE="+taken), "make scratch IN="+language+" MINE=../another")
			assert.Equal(t, map[string]string{name: "mine"}, testdir.Files(t, taken))
		}
	}
}

func TestTheVerbsSayWhatToDo(t *testing.T) {
	nowhere := filepath.Join(t.TempDir(), "nowhere")
	for want, args := range map[string][]string{
		"FROM=1 to FROM=8":               {"scratch", "FROM=9", "MINE=" + nowhere},
		"IN=go or IN=python":             {"scratch", "IN=rust", "FROM=4", "MINE=" + nowhere},
		"javascript, java or rust":       {"scratch", "IN=ruby", "MINE=" + nowhere},
		"make scratch IN=python FROM=8":  {"scratch", "IN=python", "FROM=reads", "MINE=" + nowhere},
		"is a file":                      {"scratch", "MINE=go.mod"},
		"inside the course's repository": {"scratch", "MINE=.build/not/here"},
		"make judge-1 to make judge-8":   {"judge-9"},
		"There is no Go program":         {"judge-1", "MINE=" + nowhere},
	} {
		said := makeFails(t, args...)
		assert.Contains(t, said, want)
	}
	assert.NoDirExists(t, nowhere)
}

func TestJudgeStopsAtTheCompilerAndTheUnitTests(t *testing.T) {
	for want, c := range map[string]struct{ file, text string }{
		"does not compile":           {"more.go", "func f() { g() }"},
		"use the names on the pages": {"more_test.go", "func f() { g() }"},
		"A unit test failed":         {"more_test.go", "import \"testing\"\nfunc TestIt(t *testing.T) { t.Fail() }"},
	} {
		mine := t.TempDir()
		makeSucceeds(t, "scratch", "FROM=01", "MINE="+mine)
		require.NoError(t, os.WriteFile(filepath.Join(mine, c.file), []byte("package main\n"+c.text), 0o644))
		said := makeFails(t, "judge-1", "MINE="+mine)
		assert.Contains(t, said, want)
		assert.NotContains(t, said, "hello")
	}
}

func TestJudgeStartsACommand(t *testing.T) {
	store := filepath.Join(t.TempDir(), "my store")
	said, err := exec.CommandContext(t.Context(), "go", "build", "-buildvcs=false", "-o", store, stages+"01").CombinedOutput()
	require.NoError(t, err, "%s", said)
	verdict := makeSucceeds(t, "judge-1", "ONLY=hello", "RUN=env '"+store+"'")
	assert.Contains(t, verdict, "✓ hello")
}

func TestJudgeLeavesDollarSignsToTheCommand(t *testing.T) {
	for _, run := range []string{`echo "port=$PORT"`, `sh -c 'echo "port=$PORT"'`, `sh -c 'echo "port=$$PORT"'`} {
		said, _ := typeMake(t, "judge-1", "ONLY=hello", "RUN="+run)
		assert.Regexp(t, `port=\d+\s`, said, run)
	}
}

func TestJudgePutsTheDataWhereItIsTold(t *testing.T) {
	volume := t.TempDir()
	typeMake(t, "judge-1", "ONLY=hello", "DATA="+volume, `RUN=touch "$DIR/mine"`)
	files, err := filepath.Glob(volume + "/.build/stores/*/runs/*/server/mine")
	require.NoError(t, err)
	assert.Len(t, files, 1)
}

// A judge restarts its store, so no other judge may replace the program.
func TestEachOfOurStagesIsBuiltToAProgramOfItsOwn(t *testing.T) {
	for _, stage := range []string{"01", "02"} {
		program := "../../../../.build/stages/" + stage + "/store"
		makeSucceeds(t, "judge-1", "ONLY=hello", "MINE=solutions/from-scratch/"+stage+"/")
		built, err := buildinfo.ReadFile(program)
		require.NoError(t, err)
		assert.Equal(t, "zeyrho/solutions/from-scratch/"+stage, built.Path)
	}
}

func TestJudgeBuildsIntoTheReadersFolderFromBehindASymbolicLink(t *testing.T) {
	root, err := filepath.Abs("../../../..")
	require.NoError(t, err)
	root, err = filepath.EvalSymlinks(root)
	require.NoError(t, err)
	mine := t.TempDir()
	relative, err := filepath.Rel(root, mine)
	require.NoError(t, err)
	link := filepath.Join(t.TempDir(), root)
	require.NoError(t, os.MkdirAll(filepath.Dir(link), 0o755))
	require.NoError(t, os.Symlink(root, link))
	require.NoError(t, os.MkdirAll(filepath.Join(link, relative), 0o755)) // where the shell believes the folder to be
	t.Setenv("PWD", link)

	makeSucceeds(t, "scratch", "FROM=1", "MINE="+relative)
	makeSucceeds(t, "judge-1", "ONLY=hello", "MINE="+relative)
	assert.FileExists(t, filepath.Join(mine, "store"))
}

func TestAStageSaysWhichSettingIsMissing(t *testing.T) {
	store := filepath.Join(t.TempDir(), "store")
	said, err := exec.CommandContext(t.Context(), "go", "build", "-buildvcs=false", "-o", store, stages+"08").CombinedOutput()
	require.NoError(t, err, "%s", said)
	for want, env := range map[string][]string{
		"DIR is not set":  {"PORT=0"},
		"PORT is not set": {"DIR=" + t.TempDir()},
		"ID is not set":   {"PEERS=2=127.0.0.1:0"},
		"want PEERS=":     {"ID=1", "PEERS=2"},
	} {
		cmd := exec.CommandContext(t.Context(), store)
		cmd.Env = env
		said, err := cmd.CombinedOutput()
		assert.Error(t, err)
		assert.Contains(t, string(said), want)
	}
}

func TestOurStagePassesTheTestsThatReadersAreSpared(t *testing.T) {
	if !slow.Full() {
		t.Skip("compiles the tests of a stage: FULL=1")
	}
	tests, err := filepath.Abs("testdata/ours_test.go")
	require.NoError(t, err)
	stage, err := filepath.Abs(stages + "08")
	require.NoError(t, err)
	text, err := json.Marshal(map[string]any{"Replace": map[string]string{filepath.Join(stage, "ours_test.go"): tests}})
	require.NoError(t, err)
	overlay := filepath.Join(t.TempDir(), "overlay.json")
	require.NoError(t, os.WriteFile(overlay, text, 0o644))

	said, err := exec.CommandContext(t.Context(), "go", "test", "-overlay", overlay, "-timeout", "1m", "-v", "-run", "TestOurs", stage).CombinedOutput()
	require.NoError(t, err, "%s", said)
	assert.Contains(t, string(said), "--- PASS: TestOurs")
}
