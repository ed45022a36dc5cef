package tool

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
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
	require.Regexp(t, `(?m)^solved +\S+\n +It passes the tests of commit \w+, but fails today's \(not yet\):\n +--- FAIL: TestWord`, said)
	require.Equal(t, 1, strings.Count(said, "fails today's"))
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

func TestAStudentsHelperAndHerEditOfGivenCodeMeetOurUpdate(t *testing.T) {
	d := newTeachersDesk(t)
	const given, word = "steps/01-a/greet/given.go", "func half() string { return `hel` }\n"
	fields := func(last string) string {
		return "package greet\n\ntype state struct {\n\ta int\n\tb int\n" + last + "}\n\n"
	}
	d.commitFile(given, fields("")+word)
	clone := d.handIn("true", `half() + state{hers: "lo"}.rest()`)
	course, err := os.Getwd()
	require.NoError(t, err)
	d.Chdir(clone)
	d.commitFile(given, fields("\thers string\n")+word+"\nfunc (s state) rest() string { return s.hers }\n")
	d.Chdir(course)

	d.write(given, fields("\tours int\n")) // and half is gone
	d.commitFile("steps/01-a/greet/given_test.go", "package greet\n\nvar _ = state{}.ours\n")
	require.Contains(t, d.run(d.tool, "grade", "1.1", "-latest", "-json", clone), `"verdict":"solved"}`)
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
