package main_test

import (
	"bytes"
	"compress/gzip"
	"context"
	"crypto/sha256"
	"encoding/ascii85"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"
	"time"

	"zeyrho/harness/judge/course/pythonstage"
	"zeyrho/steps/04-journal/disk"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/util/testdir"
)

var dist = flag.String("dist", "", "test this machine's archive in `FOLDER`, instead of building one")

const root = "../../../.."

// user is somebody who has unpacked the archive and has neither Go nor the sources.
type user struct {
	*testing.T
	dir string   // the current folder
	bin string   // the only folder in the PATH
	env []string // the whole environment
}

// unpack checks the archive's checksum, unpacks it in an empty folder and returns what it held.
func unpack(t *testing.T) string {
	from := *dist
	if from == "" {
		from = t.TempDir()
		read(t, root, "harness/scripts/dist.sh") // go test repeats a test only if it sees what the test depends on
		read(t, root, "harness/cli/cmd/zeyrho/archive/README.txt")
		for _, name := range []string{"Cargo.toml", "start-java.sh", "start-rust.sh"} {
			read(t, root, "exercises/your-own-store/"+name)
		}
		build := exec.Command("sh", "harness/scripts/dist.sh", from, "here")
		build.Dir = root
		said, err := build.CombinedOutput()
		require.NoError(t, err, "%s", said)
	}
	name := "zeyrho-" + runtime.GOOS + "-" + runtime.GOARCH
	archive := name + ".tar.gz"
	sum := sha256.Sum256([]byte(read(t, from, archive)))
	require.Contains(t, read(t, from, "SHA256SUMS"), fmt.Sprintf("%x  %s\n", sum, archive))

	to := t.TempDir()
	said, err := exec.Command("tar", "-xzf", filepath.Join(from, archive), "-C", to).CombinedOutput()
	require.NoError(t, err, "%s", said)
	return filepath.Join(to, name)
}

// newUser returns a user in a folder that holds nothing but ./zeyrho.
func newUser(t *testing.T, unpacked string) user {
	u := user{T: t, dir: t.TempDir(), bin: t.TempDir()}
	u.env = []string{"PATH=" + u.bin, "HOME=" + t.TempDir(), "TMPDIR=" + t.TempDir()}
	require.NoError(t, os.Symlink(filepath.Join(unpacked, "zeyrho"), filepath.Join(u.dir, "zeyrho")))
	for _, name := range []string{"sh", "ps"} {
		if program, err := exec.LookPath(name); err == nil {
			u.install(program, name)
		}
	}
	return u
}

func (u user) install(program, name string) {
	require.NoError(u, os.Symlink(program, filepath.Join(u.bin, name)))
}

// types runs a line of sh, requires an exit status and returns what was printed.
func (u user) types(line string, status int) string {
	u.Helper()
	ctx, cancel := context.WithTimeout(u.Context(), 2*time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, "sh", "-c", line)
	cmd.Dir, cmd.Env, cmd.WaitDelay = u.dir, u.env, time.Second
	said, err := cmd.CombinedOutput()
	require.Equal(u, status, cmd.ProcessState.ExitCode(), "%s: %v\n%s", line, err, said)
	return string(said)
}

// find returns what the parentheses of pattern match in text.
func (u user) find(pattern, text string) string {
	u.Helper()
	found := regexp.MustCompile(pattern).FindStringSubmatch(text)
	require.NotNil(u, found, "no %s in:\n%.2000s", pattern, text)
	return found[1]
}

func read(t *testing.T, dir, name string) string {
	return testdir.Text(t, filepath.Join(dir, name))
}

func TestTheArchiveWorksWithoutGo(t *testing.T) {
	unpacked := unpack(t)
	t.Run("it holds the licences", func(t *testing.T) {
		assert.Equal(t, read(t, root, "LICENSE"), read(t, unpacked, "LICENSE"))
		assert.Regexp(t, `(?s)= Go =.*The Go Authors.*porcupine =.*Permission is hereby granted`, read(t, unpacked, "LICENSES-THIRD-PARTY"))
	})
	for name, check := range map[string]func(*testing.T, string){
		"it holds every page":               holdsEveryPage,
		"its pages show its own commands":   pagesShowItsCommands,
		"its README's commands work":        readmeWorks,
		"no link is dead":                   noLinkIsDead,
		"it holds the pages that are named": holdsThePagesThatAreNamed,
		"it lacks the challenges' answers":  lacksTheAnswers,
		"a browser shows its pages":         browserShowsThePages,
		"no page is taken for a source":     holdsNoSources,
	} {
		t.Run(name, func(t *testing.T) { check(t, unpacked) })
	}
	for name, check := range map[string]func(user){
		"a cluster outlives its leader":            clusterOutlivesItsLeader,
		"every step is there":                      everyStepIsThere,
		"doctor says what is missing":              doctorSaysWhatIsMissing,
		"a starter is judged wrong":                starterIsJudgedWrong,
		"Python begins at any stage":               pythonBeginsAtAnyStage,
		"the bare Python server is judged":         barePythonServerIsJudged,
		"a right store is judged right":            rightStoreIsJudgedRight,
		"a class is graded":                        classIsGraded,
		"judge-N takes make's variables":           judgeTakesVariables,
		"variables are read as by make":            variablesAreReadAsByMake,
		"start.sh may come from any editor":        savedScriptsStartTheStore,
		"fresh-N deletes one step's data":          freshDeletesData,
		"new overwrites nothing":                   newOverwritesNothing,
		"play writes the nodes into a page":        playWritesTheNodes,
		"commands are spelt as it was started":     commandsAreSpeltAsStarted,
		"what it cannot do is refused with advice": refusalsGiveAdvice,
	} {
		t.Run(name, func(t *testing.T) { check(newUser(t, unpacked)) })
	}
	t.Run("a starter takes a second file", func(t *testing.T) { startersTakeASecondFile(t, unpacked) })
}

func clusterOutlivesItsLeader(u user) {
	u.types("command -v go || exit 9", 9)
	said := u.types(`printf 'put seats 40\nkill leader\nget seats\n' | ./zeyrho run 7 -election-timeout 500ms`, 0)
	assert.Regexp(u, `(?s)ok, version \d+\n.*n\d is down\n.*n\d took over.*\n"40", version \d+\n`, said)
}

func everyStepIsThere(u user) {
	for n := 1; n <= 8; n++ {
		command := fmt.Sprint("./zeyrho run ", n)
		help := u.types(command+" -h", 0)
		assert.True(u, strings.HasPrefix(help, "usage: "+command), help)
		assert.NotRegexp(u, `go run|%!`, help)
		if n > 2 {
			assert.Contains(u, u.types(command+" -nonsense", 2), fmt.Sprintf("%02d-", n), "the step signs its errors")
		}
	}
	assert.Equal(u, "ok, version 1\n", u.types("echo put k v | ./zeyrho run 01-map", 0))
	assert.Equal(u, "ok, version 1\n", u.types("echo put k v | ./zeyrho run 02 -file mine.kv", 0))
	assert.FileExists(u, filepath.Join(u.dir, "mine.kv"))
}

func (u user) installPython() {
	python, err := exec.Command("python3", "-c", "import sys; print(sys.executable, end='')").Output()
	if err != nil {
		u.Skip("needs python3")
	}
	u.install(string(python), "python3")
}

func readmeWorks(t *testing.T, unpacked string) {
	commands := regexp.MustCompile(`(?m)^    (\S.*)$`).FindAllStringSubmatch(read(t, unpacked, "README.txt"), -1)
	require.Len(t, commands, 3)
	u := newUser(t, unpacked)
	u.installPython()
	assert.Regexp(t, `ok +python3`, u.types(commands[0][1], 0))
	u.types(commands[1][1], 0)
	assert.Contains(t, u.types(commands[2][1], 1), "✗ hello")
}

func doctorSaysWhatIsMissing(u user) {
	said := u.types("ZEYRHO_SIGHT=blind ./zeyrho doctor", 0)
	assert.Regexp(u, `(?s)ok +sh .*optional +python3 +install.*optional +curl +install.*optional +fsync +blind.*container`, said)
	assert.Regexp(u, `MISSING +sh `, u.types("PATH=/nowhere ./zeyrho doctor", 3))
}

func pythonBeginsAtAnyStage(u user) {
	for _, from := range strings.Fields("0 1 2 3 4 5 6 7 8 members shards") {
		u.types("./zeyrho new python FROM="+from+" MINE="+from, 0)
		files, err := pythonstage.Files(os.DirFS(root), from)
		require.NoError(u, err)
		for name, text := range files {
			assert.Equal(u, text, read(u.T, u.dir, from+"/"+name))
		}
	}
	u.installPython()
	assert.Contains(u, u.types(hello+" MINE=4", 0), "✓ hello")
}

func barePythonServerIsJudged(u user) {
	u.installPython()
	u.write("store.py", read(u.T, root, "exercises/your-own-store/store.py"))
	u.write("start.sh", "exec python3 store.py\n")
	assert.Contains(u, u.types("./zeyrho new python", 3), "store.py already exists")
	assert.Contains(u, u.types(hello, 1), "501 Not Implemented")
}

func starterIsJudgedWrong(u user) {
	u.installPython()
	next := u.find(`(?m)^  (\./zeyrho judge-1)$`, u.types("./zeyrho new python", 0))
	said := u.types(next, 1)
	assert.Contains(u, said, "✗ hello")
	assert.Contains(u, said, "400 Bad Request")
	assert.Contains(u, said, "docs/stuck.html")
	assert.Contains(u, u.types("./zeyrho judge-1 SEED=3 SEEDS=2", 1), "To reproduce it: ./zeyrho judge-1 SEED=3\n")
	assert.Contains(u, u.types(u.find(`Rerun: +(\./zeyrho judge-1 ONLY=hello)\n`, said), 1), "✗ hello")

	said = u.types("./zeyrho try -- python3 main.py", 1)
	assert.Contains(u, u.types(u.find(`Rerun: +(\./zeyrho try .*)`, said), 1), "✗ hello")
}

// The store is zeyrho itself, so this also shows that one zeyrho does not confuse another.
func rightStoreIsJudgedRight(u user) {
	said := u.types(`./zeyrho try -scenario baseline -- sh -c 'exec ./zeyrho run 4 -serve -listen 127.0.0.1:$PORT -dir "$DIR"'`, 0)
	assert.Contains(u, said, "✓ baseline")

	history := u.find(`History: +(\S+)`, said)
	assert.Contains(u, u.types("./zeyrho judge "+history, 0), "✓")
	u.types("./zeyrho view -o run.html "+history, 0)
	assert.Contains(u, read(u.T, u.dir, "run.html"), "baseline")
}

func classIsGraded(u user) {
	for _, student := range []string{"ada", "bob"} {
		require.NoError(u, os.Mkdir(filepath.Join(u.dir, student), 0o755))
	}
	u.types(`echo 'exec ../zeyrho run 3 -serve -listen 127.0.0.1:$PORT' >ada/start.sh`, 0)
	said := u.types("./zeyrho grade -stage 1 -csv marks.csv ada bob -- sh start.sh", 0)
	assert.Regexp(u, `(?s)stage 1 +ada\n +2 of 2 points\n.*not judged +bob\n`, said)
	assert.Contains(u, read(u.T, u.dir, "marks.csv"), `"ada","stage 1",2,2,1,1,`)
	assert.Contains(u, u.types(u.find(`Rerun: +(\./zeyrho try .*)`, said), 1), "✗ hello")
}

func judgeTakesVariables(u user) {
	require.NoError(u, os.Mkdir(filepath.Join(u.dir, "my store"), 0o755))
	u.types(`echo 'exec ../zeyrho run 3 -serve -listen 127.0.0.1:$PORT' >'my store/start.sh'`, 0)
	assert.Contains(u, u.types("./zeyrho judge-01 ONLY=hello MINE='my store'", 0), "✓ hello")
	assert.Contains(u, u.types("MINE='my store' ./zeyrho judge-1 ONLY=hello", 0), "✓ hello")

	said := u.types(`./zeyrho judge-4 ONLY=kill RUN='./zeyrho run 3 -serve -listen 127.0.0.1:$PORT'`, 1)
	assert.Contains(u, u.types(u.find(`Rerun: +(\./zeyrho judge-4 RUN=.* ONLY=kill)\n`, said), 1), "✗ kill")
	for _, verb := range []string{"judge", "run", "fresh"} {
		assert.Contains(u, u.types("./zeyrho "+verb+"-4 -h", 0), "usage: ./zeyrho "+verb+"-N")
	}
}

func freshDeletesData(u user) {
	for _, n := range []string{"2", "4"} {
		u.types("echo put k kept | ./zeyrho run-"+n, 0)
	}
	data := u.find(`removed: (.*04)\n`, u.types("echo put other v | ./zeyrho fresh-4", 0))
	assert.NotContains(u, u.types("echo get k | ./zeyrho run-4 || true", 0), `"kept"`)
	assert.Contains(u, u.types("echo get k | ./zeyrho run-2", 0), `"kept"`)

	dir, err := disk.OpenDir(data)
	require.NoError(u, err)
	lock, err := dir.Lock()
	require.NoError(u, err)
	defer lock.Close()
	assert.Contains(u, u.types("./zeyrho fresh-4", 3), "stop it first")
	assert.DirExists(u, data)

	u.types("echo put k kept | ./zeyrho run-7", 0)
	assert.Contains(u, u.types("./zeyrho fresh-7 GROUP=a", 3), "only step 8")
	assert.Contains(u, u.types("echo get k | ./zeyrho run-7", 0), `"kept"`)
	assert.NotContains(u, u.types("echo get k | ./zeyrho fresh-7", 0), `"kept"`)
	assert.Contains(u, u.types("echo status | ./zeyrho fresh-5 ACKS=async", 0), "when the leader's disk has it")
}

func newOverwritesNothing(u user) {
	for _, language := range []string{"go", "java", "javascript", "python", "rust"} {
		folder := "exercises/your-own-store/"
		if language == "python" {
			folder = "solutions/from-scratch/python/"
		}
		file := u.find(`Written: (\S+)`, u.types("./zeyrho new "+language, 0))
		assert.Equal(u, read(u.T, root, folder+file), read(u.T, u.dir, file))

		u.types("echo mine >"+file, 0)
		assert.Contains(u, u.types("./zeyrho new "+language, 3), file+" already exists")
		assert.Equal(u, "mine\n", read(u.T, u.dir, file))
		assert.Contains(u, read(u.T, u.dir, "start.sh"), "\nexec go run .\n", "the first script stays")
	}
}

func playWritesTheNodes(u user) {
	page := read(u.T, u.dir, u.find(`is in (\S+)`, u.types("./zeyrho play", 0)))
	text := strings.ReplaceAll(u.find(`id="nodes">([^<]+)<`, page), "~", "<")
	z, err := gzip.NewReader(ascii85.NewDecoder(strings.NewReader(text)))
	require.NoError(u, err)
	nodes, err := io.ReadAll(z)
	require.NoError(u, err)
	assert.True(u, bytes.HasPrefix(nodes, []byte("\x00asm")), "the page holds WebAssembly")
}

func commandsAreSpeltAsStarted(u user) {
	program := filepath.Join(u.dir, "zeyrho")
	u.install(program, "zeyrho")
	require.NoError(u, os.Symlink(program, filepath.Join(u.dir, "my zeyrho")))
	for _, self := range []string{"./zeyrho", "zeyrho", "'./my zeyrho'"} {
		assert.Contains(u, u.types(self+" -h", 0), "usage: "+self+" COMMAND")
		assert.Contains(u, u.types(self+" try -h", 0), "\n  "+self+" try -- python3 main.py")
		assert.Contains(u, u.types(self+" run 3 -h", 0), "\n  "+self+" run 3 -serve")
	}

	verbs := regexp.MustCompile(`(?m)^  ([a-z]+)  `).FindAllStringSubmatch(u.types("zeyrho help-all", 0), -1)
	require.NotEmpty(u, verbs)
	for _, verb := range verbs {
		help := u.types("zeyrho "+verb[1]+" -h", 0)
		assert.Contains(u, help, "usage: zeyrho "+verb[1])
		assert.NotContains(u, help, "go run")
	}

	protocol := u.types("zeyrho protocol", 0)
	assert.Contains(u, protocol, "GET /kv/KEY")
	assert.Contains(u, protocol, "\nzeyrho try ")
	assert.NotRegexp(u, `go run \./harness|make judge-|\./zeyrho`, protocol)
	assert.Regexp(u, `^zeyrho \S+ `+runtime.GOOS+"/"+runtime.GOARCH, u.types("zeyrho version", 0))
}

func refusalsGiveAdvice(u user) {
	for args, advice := range map[string]string{
		"matrix":                 "go run ./harness matrix",
		"trace-5":                "make trace-5",
		"mutants":                "needs the sources",
		"exercises":              "make exercises",
		"run -scenario baseline": "go run ./harness run",
		"run":                    "./zeyrho run 7",
		"run 9":                  "8  transactions",
		"new":                    "javascript, python, rust",
		"new cobol":              "./zeyrho protocol",
		"judge-1":                "./zeyrho new python",
		"judge-reads":            "there is no start.sh",
		"judge-shards":           "./zeyrho judge-shards MINE=",
		"run-shards":             "./zeyrho run-shards MINE=",
		"judge-9":                "./zeyrho judge-1 to ./zeyrho judge-8",
		"judge-1 only=kill":      "ONLY=",
		"run-9":                  "run-1 to run-8",
		"fresh-4 -dir x":         "GROUP=",
		"sim-7 SEED=1":           "./zeyrho judge-7",
		"scratch FROM=4":         "./zeyrho new python",
		"exercise-4.2":           "make exercise-4.2",
		"protocol 9":             "from 1 to 8",
		"dance":                  "usage: ./zeyrho COMMAND",
	} {
		assert.Contains(u, u.types("./zeyrho "+args, 3), advice)
	}
}
