package tool

import (
	"fmt"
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
			require.Regexp(t, `(?s)"solved","commit":"`+before+`".*"not yet","why":"--- FAIL: TestWord.*"same as ours"`, said)
			require.Contains(t, d.run(d.tool, "grade", "1.1", "-latest", right), "does not build")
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

func TestTodaysAnswerOnAnEarlierBranchIsOurs(t *testing.T) {
	d := newTeachersDesk(t)
	clone := d.handIn("true", `"hel" + "lo"`)
	d.commitFile(greet, contents(t, clone+"/"+greet))
	require.Contains(t, d.run(d.tool, "grade", "1.1", "-json", clone), `"verdict":"same as ours"`)
}
