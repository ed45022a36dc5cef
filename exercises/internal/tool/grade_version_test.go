package tool

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/exercise"
	"zeyrho/harness/zoo"
)

// newTeachersDesk returns a course whose every commit can grade, by running this test's program.
func newTeachersDesk(t *testing.T) desk {
	d := newCourseDesk(t)
	const program = "package main\nimport (\"os\"; \"syscall\")\nfunc main() { syscall.Exec(%q, os.Args, os.Environ()) }\n"
	d.commitFile("exercises/main.go", fmt.Sprintf(program, d.tool))
	return d
}

// handIn returns a student's clone, in which Word returns word. The student first types setUp.
func (d desk) handIn(setUp, word string) string {
	answer := strings.Replace(contents(d.T, greet), `"hello"`, word, 1)
	course, clone := d.moveToClone("")
	d.run("env", "EMAIL=a@b", "sh", "-ec", setUp)
	d.do("1.1")
	d.write(greetTest, "package greet\n") // a student's tests never count
	d.commitFile(greet, answer)
	d.Chdir(course)
	return clone
}

func TestAnUpdateOfTheCourseChangesNoVerdict(t *testing.T) {
	for name, setUp := range map[string]string{
		"a clone":   "true",
		"a handout": "git checkout -q --orphan handout; git commit -qm 'a new history'",
	} {
		t.Run(name, func(t *testing.T) {
			d := newTeachersDesk(t)
			right, wrong, copied := d.handIn(setUp, `"hel" + "lo"`), d.handIn(setUp, `"hi"`), d.handIn(setUp, `"hello"`)
			before := strings.TrimSpace(d.run("git", "rev-parse", "HEAD"))
			d.write("steps/01-a/greet/bye.go", "package greet\n\nfunc bye() {}\n")
			d.commitFile("steps/01-a/greet/bye_test.go", "package greet\n\nvar _ = bye\n")

			said := d.run(d.tool, "grade", "1.1", "-json", right, wrong, copied)
			require.Regexp(t, `(?s)"solved","commit":"`+before+`"}.*"not yet","why":"--- FAIL: TestWord.*"same as ours"`, said)
			require.Contains(t, d.run(d.tool, "grade", "1.1", "-latest", "-json", right), `"verdict":"solved"}`)
			require.Len(t, lines(d.run("git", "worktree", "list")), 1)
		})
	}
}

func TestWorkWhoseLibrariesAreMissingIsNotJudgedAndTheReasonSaysSo(t *testing.T) {
	d := newTeachersDesk(t)
	clone := d.handIn("true", `"HELLO"`)
	d.commitFile(greetTest, strings.Replace(contents(t, greetTest), `!= "HELLO"`, `!= "HELLO" || Word() != "hello"`, 1))

	d.intercept("go", "mod download", "exit 1")
	require.Contains(t, d.run(d.tool, "grade", "1.1", "-json", clone), `"verdict":"solved"`, "it has built without them")

	d.intercept("go", "-o .build/exercises ", "exit 1")
	require.Regexp(t, `(?s)not judged.*cannot download.*git archive \w{12} go.mod`, d.run(d.tool, "grade", "1.1", clone))

	d.intercept("go", "build ./steps/", "exit 1")
	said := d.run(d.tool, "grade", "1.1", clone)
	require.Contains(t, said, "without that release's libraries")
	require.NotContains(t, said, "does not compile")
}

func TestAClassSharesTheProgramsThatJudgeIt(t *testing.T) {
	d := newTeachersDesk(t)
	strict := strings.Replace(contents(t, greetTest), `!= "HELLO"`, `!= "HELLO" || Word() != "hello"`, 1)
	ada, bob := d.handIn("true", `"HELLO"`), d.handIn("true", `"Hello"`)
	d.commitFile(greetTest, strict)
	carol := d.handIn("true", `"HELLo"`)
	d.commitFile("steps/01-a/greet/bye_test.go", "package greet\n")

	goCommand, err := exec.LookPath("go")
	require.NoError(t, err)
	built := filepath.Join(t.TempDir(), "built")
	d.intercept("go", "-o .build/harness", fmt.Sprintf(`test -e .build/harness || pwd >>%q; exec %q "$@"`, built, goCommand))
	said := d.run(d.tool, "grade", "1.1", "-json", ada, carol, bob)
	require.Regexp(t, `(?s)"verdict":"solved".*"verdict":"not yet".*"verdict":"solved"`, said, "each by its own version")
	require.Len(t, lines(contents(t, built)), 2, "today's harness, and the earlier one")
	require.NoDirExists(t, earlierTree)
}

func TestACorrectedTestCountsForEarlierWork(t *testing.T) {
	d := newTeachersDesk(t)
	clone := d.handIn("true", `"hi"`)
	d.commitFile(greetTest, strings.Replace(contents(t, greetTest), `!= "HELLO"`, `== ""`, 1))
	require.Contains(t, d.run(d.tool, "grade", "1.1", "-json", clone), `"verdict":"solved"}`)
}

func TestWorkThatFailsAnAddedTestStaysSolvedAndTheVerdictSaysSo(t *testing.T) {
	d := newTeachersDesk(t)
	fails, passes := d.handIn("true", `"HELLO"`), d.handIn("true", `"hel" + "lo"`)
	d.commitFile(greetTest, strings.Replace(contents(t, greetTest), `!= "HELLO"`, `!= "HELLO" || Word() != "hello"`, 1))

	junit := filepath.Join(t.TempDir(), "marks.xml")
	said := d.run(d.tool, "grade", "1.1", "-junit", junit, fails, passes)
	require.Regexp(t, `(?m)^solved +\S+\n +It passes the tests of commit \w+, but fails the current tests \(not yet\):\n +--- FAIL: TestWord`, said)
	require.Equal(t, 1, strings.Count(said, "fails the current tests"))
	require.Regexp(t, `(?s)failures="0".*status="solved" commit="\w+" latest="not yet">\s*<system-out>It passes.*TestWord`, contents(t, junit))
	require.Regexp(t, `"verdict":"solved","commit":"\w+","latest":"not yet","note":"It passes.*TestWord`, d.run(d.tool, "grade", "1.1", "-json", fails))
}

func TestARepositoryWithOnlyTheStepsIsForTheLatestCommitThatHasThem(t *testing.T) {
	d := newTeachersDesk(t)
	d.commitFile("harness/README.txt", "one more file that the student lacks")
	before := strings.TrimSpace(d.run("git", "rev-parse", "HEAD"))
	clone := d.handIn("true", `"hel" + "lo"`)
	d.run("env", "EMAIL=a@b", "sh", "-ec", `cd "$1"; tree=$(git ls-tree HEAD steps | git mktree)
		git update-ref refs/heads/exercise/1.1 "$(git commit-tree -m mine "$tree")"`, "sh", clone)
	d.commitFile("steps/01-a/greet/bye_test.go", "package greet\n")
	require.Contains(t, d.run(d.tool, "grade", "1.1", "-json", clone), `"verdict":"solved","commit":"`+before+`"}`)
}

func TestTodaysAnswerOnAnEarlierBranchIsOurs(t *testing.T) {
	d := newTeachersDesk(t)
	clone := d.handIn("true", `"hel" + "lo"`)
	d.commitFile(greet, contents(t, clone+"/"+greet))
	require.Contains(t, d.run(d.tool, "grade", "1.1", "-json", clone), `"verdict":"same as ours"`)
}

func TestTodaysTestsJudgeAnAnswerInTodaysCode(t *testing.T) {
	d := newTeachersDesk(t)
	right, wrong := d.handIn("true", `fmt.Sprint("hel", "lo")`), d.handIn("true", `"hi"`)
	earlierAnswer := d.handIn("true", `"hello"`)
	// The update moves Word to another file and rewrites it. It also changes given code, and tests that.
	d.write("steps/01-a/greet/word.go", "package greet\n\nfunc Word() string { return `hello` }\n")
	d.write(greet, "package greet\n\nimport \"strings\"\n\nfunc loud() string { return strings.ToUpper(Word()) + `!` }\n")
	d.commitFile(greetTest, strings.Replace(contents(t, greetTest), `"HELLO"`, `"HELLO!"`, 1))

	said := d.run(d.tool, "grade", "1.1", "-latest", "-json", right, wrong, earlierAnswer)
	require.Regexp(t, `(?s)"verdict":"solved"}.*"not yet","why":"--- FAIL: TestWord.*"verdict":"solved"}`, said)
	require.NotContains(t, d.run(d.tool, "grade", "1.1", "-json", right), `"latest"`)
}

func TestOnlyAPlainAnswerIsTransplantedAndItsOwnReleaseJudgesTheRest(t *testing.T) {
	const (
		given = "steps/01-a/greet/given.go"
		head  = "package greet\n\n"
		state = "type state struct {\n\ta int\n}\n\n"
		half  = "func half() string { return `hel` }\n"
	)
	d := newTeachersDesk(t)
	d.commitFile(given, head+state+half)
	course, err := os.Getwd()
	require.NoError(t, err)

	cases := []struct{ name, word, given, verdict, because string }{
		{"a helper of her own", "mine()", head + state + half + "func mine() string { return `hello` }\n", "solved", ""},
		{"a comment in given code", `"hel" + "lo"`, head + "// Why?\n" + state + half, "solved", ""},
		{"a new field", `"hel" + "lo"`, head + "type state struct{ a, hers int }\n" + half, "solved", "it changes code that the exercise provides (state)"},
		{"a wrong answer and a new field", `"hi"`, head + "type state struct{ a, hers int }\n" + half, "not yet", "it changes code that the exercise provides (state)"},
		{"a helper that we have removed", `half() + "lo"`, head + state + half, "solved", "it does not compile with the current release"},
		{"a name that we have taken", "fresh()", head + state + half + "func fresh() string { return `hello` }\n", "solved", "it does not compile with the current release"},
		{"a missing import", "mine()", head + state + half + "func mine() string { return strings.ToLower(`HELLO`) }\n", "does not build", "does not compile"},
		{"an unused import", `"hel" + "lo"`, head + "import `os`\n" + state + half, "does not build", "does not compile"},
	}
	var clones []string
	for _, c := range cases {
		clone := d.handIn("true", c.word)
		d.Chdir(clone)
		d.write(given, c.given)
		d.do("leave")
		d.Chdir(course)
		clones = append(clones, clone)
	}
	d.write(given, head+"type state struct {\n\ta, ours int\n}\n\nfunc fresh() string { return `ours` }\n")
	d.commitFile("steps/01-a/greet/given_test.go", "package greet\n\nvar _ = state{}.ours\n")

	for _, flags := range []string{"-json", "-json -latest"} {
		verdicts := lines(d.run("sh", append([]string{"-c", `"$0" grade 1.1 ` + flags + ` "$@" 2>/dev/null`, d.tool}, clones...)...))
		require.Len(t, verdicts, len(cases))
		for i, c := range cases {
			var r result
			require.NoError(t, json.Unmarshal([]byte(verdicts[i]), &r))
			assert.Equal(t, c.verdict, r.Verdict, "%s, %s", c.name, flags)
			assert.Equal(t, clones[i], r.Clone)
			assert.Contains(t, r.Note, c.because, "%s, %s", c.name, flags)
			assert.Equal(t, c.because == "", r.Note == "", "%s, %s", c.name, flags)
		}
	}
	assert.Regexp(t, `(?m)^not yet +\S+\n +Graded with the tests of its own release \(commit \w+\), because .*\n +--- FAIL: TestWord`, d.run(d.tool, "grade", "1.1", "-latest", clones[3]))
}

func TestAHuntIsNeverTransplanted(t *testing.T) {
	obstacle, err := moveToToday(exercise.Exercise{Bug: &zoo.Bug{}}, "HEAD~1")
	require.NoError(t, err)
	assert.Equal(t, "it is a hunt", obstacle)
}

func TestAnUpdateLendsNobodyOurAnswer(t *testing.T) {
	d := newTeachersDesk(t)
	wrong, broken := d.handIn("true", `"hi"`), d.handIn("true", `"hello"(`)
	for _, file := range []string{greet, "exercises/01-a/1-hi/starter.go"} {
		d.commitFile(file, strings.ReplaceAll(contents(t, file), "Word", "Greeting"))
	}
	said := d.run(d.tool, "grade", "1.1", "-latest", "-json", wrong, broken)
	require.NotRegexp(t, `"solved"|"same as ours"|"not judged"`, said)
}
