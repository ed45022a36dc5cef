package tool

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/exercise"
	"zeyrho/harness/zoo"
)

const (
	page    = "exercises/01-a/1-hi/README.md"
	starter = "exercises/01-a/1-hi/starter.go"

	rule        = "steps/01-a/greet/rule.go"
	withRule    = "package greet\n\nfunc allows(name string) bool {\n\tif name == `` {\n\t\treturn false\n\t}\n\treturn true\n}\n"
	withoutRule = "package greet\n\nfunc allows(name string) bool {\n\treturn true\n}\n"
)

// newLabDesk returns a desk whose step has a rule that a lab deletes, and our answer to its exercise.
func newLabDesk(t *testing.T) (d desk, answer string) {
	d = newCourseDesk(t)
	d.write(rule, withRule)
	d.write("steps/01-a/greet/rule_test.go", "package greet\n\nimport \"testing\"\n\nfunc TestRule(t *testing.T) {\n\tif allows(``) {\n\t\tt.Fail()\n\t}\n}\n")
	d.commitFile("README.md", "the course")
	return d, contents(t, greet)
}

func TestALabsEditIsToBeUndoneAndNotCommitted(t *testing.T) {
	d, _ := newLabDesk(t)
	d.write(rule, withoutRule)
	d.run("git", "add", rule)
	said := d.refuses("1.1", "an edit from a lab")
	assert.NotContains(t, said, "Commit them")
	assert.Contains(t, said, "git stash -u undoes them")
	d.run("env", "EMAIL=a@b", "git", "stash", "-u")
	d.do("1.1")
	assert.Equal(t, withRule, contents(t, rule))
}

func TestAFailureNamesALabsEditThatWasCommitted(t *testing.T) {
	for name, hasRemote := range map[string]bool{"in a clone": true, "without a remote": false} {
		t.Run(name, func(t *testing.T) {
			d, answer := newLabDesk(t)
			if hasRemote {
				d.moveToClone("")
			}
			d.commitFile(rule, withoutRule)
			d.do("1.1")
			d.write(greet, strings.Replace(answer, "hello", "hi", 1))
			d.obey(d.refuses("try", "you committed a change to "+rule), "git revert")
			assert.NotContains(t, d.refuses("try", "TestWord fails"), rule)
			d.write(greet, answer)
			assert.Contains(t, d.do("try"), "Solved")
		})
	}
}

func TestWhatWasPulledThroughAForkIsNoStray(t *testing.T) {
	d, _ := newLabDesk(t)
	fork, clone := d.moveToClone("")
	d.run("git", "update-ref", "refs/remotes/upstream/main", "HEAD")
	d.Chdir(fork)
	d.commitFile(rule, withRule+"\nvar _ = allows\n")
	d.Chdir(clone)
	d.run("git", "pull", "--quiet", "--ff-only")
	d.do("1.1")
	assert.NotContains(t, d.refuses("try", "TestWord fails"), rule)
}

func TestHerOwnCommitStaysHersHoweverSheMergesIt(t *testing.T) {
	const diverge = "git commit --allow-empty -m other; "
	for name, merge := range map[string]string{
		"by its hash":         "git merge $(git rev-parse lab)",
		"with a merge commit": diverge + "git merge --no-edit $(git rev-parse lab)",
		"by a pull":           "git pull --ff-only . lab",
	} {
		t.Run(name, func(t *testing.T) {
			d, _ := newLabDesk(t)
			d.moveToClone("")
			d.run("git", "switch", "-qc", "lab")
			d.commitFile(rule, withoutRule)
			d.run("env", "EMAIL=a@b", "sh", "-ec", "git switch trunk; "+merge)
			d.do("1.1")
			d.refuses("try", "you committed a change to "+rule)
		})
	}
}

func TestAFailureNamesALabsEditFromDuringTheExercise(t *testing.T) {
	d, answer := newLabDesk(t)
	d.do("1.1")
	d.write(greet, answer)
	d.write(rule, withoutRule)
	d.do("leave")
	d.do("1.1")
	said := d.refuses("try", "outside this exercise: "+rule+".\n")
	assert.NotContains(t, said, "belongs in")
	d.obey(said, "git checkout")
	d.run("git", "diff", "--cached", "--exit-code", "trunk", "--", rule)
	assert.Contains(t, d.do("try"), "Solved")
}

func TestAnAnswerInTheWrongFileIsPointedToTheRightOne(t *testing.T) {
	const right = "Your answer belongs in " + greet
	d, answer := newLabDesk(t)
	d.do("1.1")
	d.write(rule, "// A remark.\n"+withRule)
	assert.True(t, strings.HasSuffix(d.refuses("try", "Not solved yet"), "$'\n"), "nothing follows the first verdict")
	assert.NotContains(t, d.refuses("try", right), "outside this exercise", "she may not have saved it")

	d.write(starter, answer)
	assert.Contains(t, d.refuses("try", right), "outside this exercise: "+starter+".\n")
}

func TestAHuntsStraysDoNotShowWhereItsBugIs(t *testing.T) {
	d, answer := newLabDesk(t)
	d.commitFile(rule, withoutRule)
	hunt := exercise.Exercise{ID: "hunt-1.1", Bug: &zoo.Bug{Edits: []zoo.Edit{{In: "greet.Word", Old: `return fmt.Sprint("hello")`, New: `return fmt.Sprint("hi")`}}}}
	require.NoError(t, create(hunt, branches+hunt.ID, "trunk"))
	d.run("git", "switch", "-q", branches+hunt.ID)
	require.NotEqual(t, answer, contents(t, greet))

	note := strays(hunt, "trunk", false)
	assert.Contains(t, note, rule)
	assert.NotContains(t, note, "greet.go")
}
