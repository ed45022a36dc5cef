package tool

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/exercise"
	"zeyrho/harness/zoo"
)

const (
	lostItsStarter = "has lost its starter"
	undoTheReset   = "git reset --keep"
)

func TestAfterAHardResetOurCodeIsNotHerWork(t *testing.T) {
	d, _ := newLabDesk(t)
	course, clone := d.moveToClone("")
	d.do("1.1")
	d.commitFile("notes", "committed")
	d.write(greet, unfinished)
	d.do("list")

	d.Chdir(course)
	d.commitFile(greet, strings.Replace(contents(t, greet), `"hello"`, `"hel" + "lo"`, 1))
	d.Chdir(clone)
	d.run("sh", "-ec", "git fetch -q; git reset -q --hard origin/trunk")
	for _, verb := range []string{"try", "watch", "hint", "solution", "1.1"} {
		assert.NotRegexp(t, "Solved|Resuming your work", d.refuses(verb, lostItsStarter), verb)
	}
	assert.NotContains(t, d.do("leave"), "your work")
	require.Equal(t, "trunk\n", d.run("git", "branch", "--show-current"))

	said, err := exec.Command(d.tool, "1.1").CombinedOutput()
	require.Error(t, err)
	assert.NotContains(t, string(said), "Resuming your work")
	d.obey(string(said), undoTheReset)
	assert.Equal(t, unfinished, contents(t, greet))
	assert.Equal(t, "committed", contents(t, "notes"))
	d.refuses("try", "Not solved yet")
}

func TestAnEditAfterAResetDoesNotMakeOurAnswerHers(t *testing.T) {
	d, _ := newLabDesk(t)
	d.do("1.1")
	d.run("git", "reset", "--hard", "trunk")
	d.write(rule, withRule+"\nvar _ = allows\n")
	d.refuses("try", lostItsStarter)
}

func TestAResetDoesNotSolveAHunt(t *testing.T) {
	d, _ := newLabDesk(t)
	hunt := exercise.Exercise{ID: "hunt-1.1", Bug: &zoo.Bug{Edits: []zoo.Edit{{In: "greet.Word", Old: `return fmt.Sprint("hello")`, New: `return fmt.Sprint("hi")`}}}}
	require.NoError(t, create(hunt, branches+hunt.ID, "trunk"))
	d.run("git", "switch", "-q", branches+hunt.ID)
	d.run("git", "reset", "--hard", "trunk")
	err := refuseReset(hunt)
	require.ErrorContains(t, err, lostItsStarter)
	d.obey(err.Error(), undoTheReset)
	assert.NoError(t, refuseReset(hunt))
}

func TestAnAnswerWhoseCommitsWereSquashedIsStillHers(t *testing.T) {
	d, answer := newLabDesk(t)
	d.do("1.1")
	d.commitFile(greet, strings.Replace(answer, `"hello"`, `"hel" + "lo"`, 1))
	d.run("git", "reset", "--soft", "trunk")
	d.commit()
	assert.Contains(t, d.do("try"), "Solved")
}

func TestAnAnswerThatBeganAsOursAfterAResetSaysSoAndOffersHers(t *testing.T) {
	d, answer := newLabDesk(t)
	d.do("1.1")
	d.write(greet, unfinished)
	d.do("list")
	d.run("git", "reset", "--hard", "trunk")
	d.write(greet, strings.Replace(answer, `"hello"`, `"hel" + "lo"`, 1))
	said := d.do("try")
	require.Contains(t, said, "this code is based on our solution")
	d.obey(said, undoTheReset)
	assert.Equal(t, unfinished, contents(t, greet))
}

func TestOurFileInPlaceOfHersIsCalledOurs(t *testing.T) {
	for _, how := range []string{"checkout trunk -- steps", "restore --source trunk steps"} {
		t.Run(how, func(t *testing.T) {
			d, answer := newLabDesk(t)
			d.do("1.1")
			d.write(greet, answer+"// My own.\n")
			require.NotContains(t, d.do("try"), "identical to our solution")

			d.write(greet, answer+"// A second thought.\n")
			d.do("list")
			d.run("git", strings.Fields(how)...)
			said := d.do("try")
			require.Contains(t, said, "This code is identical to our solution")
			assert.NotContains(t, d.do("leave"), "your work")
			again := d.do("1.1")
			assert.NotContains(t, again, "your work")
			assert.Contains(t, again, "make try explains how")
			d.obey(d.do("try"), "git restore")
			assert.Equal(t, answer+"// A second thought.\n", contents(t, greet))
		})
	}
}

func TestTheStarterIsNotCalledHerWork(t *testing.T) {
	d, _ := newLabDesk(t)
	d.do("1.1")
	d.write(greet, unfinished)
	assert.Contains(t, d.do("1.1"), "Resuming your work")
	d.run("env", "EMAIL=a@b", "git", "stash")
	assert.NotContains(t, d.do("1.1"), "your work")
}

func TestTheAdviceAfterAResetLeadsToACopyFromBeforeHerLastCommit(t *testing.T) {
	d, _ := newLabDesk(t)
	d.do("1.1")
	d.write(greet, unfinished)
	d.do("list")
	d.run("git", "restore", greet)
	d.commitFile("notes", "committed")
	d.run("git", "reset", "--hard", "trunk")
	said := d.refuses("try", lostItsStarter)
	require.Contains(t, said, "Then run make try")
	d.obey(said, undoTheReset)
	d.obey(d.refuses("try", "Not solved yet"), "git restore")
	assert.Equal(t, unfinished, contents(t, greet))
}

func TestAStashThatWasPoppedOnTheWrongBranchCanBeTakenBack(t *testing.T) {
	d, _ := newLabDesk(t)
	d.do("1.1")
	d.write(greet, unfinished)
	d.run("env", "EMAIL=a@b", "git", "stash")
	d.do("leave")
	require.Error(t, exec.Command("git", "stash", "pop").Run())

	d.refuses("1.1", "git reset --merge")
	d.run("git", "reset", "--merge")
	d.obey(d.do("1.1"), "git stash pop")
	assert.Equal(t, unfinished, contents(t, greet))
}
