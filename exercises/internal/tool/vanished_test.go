package tool

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/exercise"
	"zeyrho/harness/zoo"
)

const (
	unfinished = "package greet\n\nfunc Word() string { return half }\n\nfunc loud() string { return Word() }\n"
	getItBack  = "git restore --source="
)

func TestAnAnswerThatTheNextLabErasesComesBack(t *testing.T) {
	for _, verb := range []string{"sandbox-2", "step-2", "try", "hint", "list"} {
		t.Run("seen by "+verb, func(t *testing.T) {
			const lab, labsEdit = "steps/02-b/lab.go", "package lab // without its rule\n"
			d := newJudgesDesk(t)
			d.write("harness/scripts/sandbox.sh", "")
			d.write("harness/scripts/run.sh", "")
			d.write(lab, "package lab\n")
			d.commitFile(rule, withRule)
			d.do("1.1")

			d.write(greet, unfinished)
			d.write(rule, withRule+"\nconst half = `hel`\n")
			d.write(lab, labsEdit)
			before := d.run("git", "status", "--porcelain=2", "--branch")
			if strings.HasSuffix(verb, "-2") {
				d.run("make", verb)
			} else {
				d.run("sh", "-c", `"$0" "$1" || true`, d.tool, verb)
			}
			require.Equal(t, before, d.run("git", "status", "--porcelain=2", "--branch"), "the branch and the index are hers")

			d.run("git", "restore", "steps")
			d.write(lab, labsEdit) // the lab's second edit is saved too
			d.run("make", "sandbox-2")
			d.run("git", "restore", "steps")
			assert.NotContains(t, d.refuses("try", getItBack), "belongs in")
			d.do("leave")
			d.run("git", "gc", "--quiet", "--prune=now")
			d.obey(d.do("1.1"), getItBack)

			assert.Equal(t, unfinished, contents(t, greet))
			assert.Contains(t, contents(t, rule), "half")
			assert.Equal(t, "package lab\n", contents(t, lab))
			assert.NotContains(t, d.refuses("try", "TestWord fails"), getItBack)
		})
	}
}

func TestACopyIsOfferedOnlyIfTheWorkIsGone(t *testing.T) {
	d, answer := newLabDesk(t)
	d.do("1.1")
	d.write(rule, withoutRule)
	d.refuses("try", "Not solved yet")
	d.run("git", "restore", "steps")
	assert.NotContains(t, d.refuses("try", "Not solved yet"), getItBack, "that was a lab's edit")

	d.write(greet, unfinished)
	d.refuses("try", "Not solved yet")
	require.NoError(t, os.Remove(greet))
	d.obey(d.refuses("try", "Not solved yet"), getItBack)
	assert.Equal(t, unfinished, contents(t, greet))

	d.commitFile(greet, answer+"\n// My own.\n")
	assert.NotContains(t, d.do("try"), getItBack, "she has gone on from that draft")

	d.write(greet, answer+"\n// An afterthought.\n")
	d.do("list")
	d.run("git", "restore", "steps")
	assert.Regexp(t, "(?s)✓ Solved.*"+getItBack, d.do("try"))

	assert.Contains(t, d.do("leave"), "We kept a backup")
	d.run("git", "branch", "-m", "exercise/1.1", "mine")
	assert.NotContains(t, d.do("1.1"), getItBack, "she has begun afresh")
}

// Students' clones keep such copies, so their form must stay readable.
func TestACopyInTheStoredFormComesBack(t *testing.T) {
	d, _ := newLabDesk(t)
	d.do("1.1")
	d.write(greet, unfinished)
	d.run("sh", "-ec", `git add steps; head=$(git rev-parse HEAD)
		git update-ref refs/saved/1.1 "$(git -c user.name=a -c user.email=a@b commit-tree -p "$head" -m "seen on $head" "$(git write-tree)")"
		git checkout HEAD steps`)
	d.obey(d.refuses("try", "Not solved yet"), getItBack)
	assert.Equal(t, unfinished, contents(t, greet))
}

func TestARepairInAHuntComesBack(t *testing.T) {
	d, answer := newLabDesk(t)
	hunt := exercise.Exercise{ID: "hunt-1.1", Bug: &zoo.Bug{Edits: []zoo.Edit{{In: "greet.Word", Old: `return fmt.Sprint("hello")`, New: `return fmt.Sprint("hi")`}}}}
	require.NoError(t, create(hunt, branches+hunt.ID, "trunk"))
	d.run("git", "switch", "-q", branches+hunt.ID)
	d.write(greet, answer)
	keepCopy()
	assert.Empty(t, vanished(hunt))

	d.run("git", "restore", "steps")
	d.write(rule, withoutRule) // the next lab's edit is saved too, and later
	keepCopy()
	d.run("git", "restore", "steps")
	_, hers, _ := strings.Cut(vanished(hunt), "changes to greet.go")
	d.obey(hers, getItBack)
	assert.Equal(t, answer, contents(t, greet))
	assert.Equal(t, withRule, contents(t, rule))
}

func TestACopyThatCannotBeKeptIsReportedAndStopsNothing(t *testing.T) {
	d, answer := newLabDesk(t)
	d.do("1.1")
	d.write(greet, answer)
	d.intercept("git", "update-ref", "echo out of order >&2; exit 128")
	assert.Regexp(t, "(?s)could not back up.*out of order.*✓ Solved", d.do("try"))
}

func TestANewFileComesBackAfterGitClean(t *testing.T) {
	const draft, helper, text = "steps/01-a/greet/draft.go", "steps/01-a/greet/half.go", "package greet\n\nconst half = `hel`\n"
	d, answer := newLabDesk(t)
	d.do("1.1")
	d.write(greet, unfinished)
	d.write(draft, text)
	d.do("list")
	require.NoError(t, os.Rename(draft, helper))
	assert.NotContains(t, d.do("1.1"), getItBack, "she has only renamed it")

	d.run("git", "clean", "-fd")
	d.do("leave")
	d.obey(d.do("1.1"), getItBack)
	assert.Equal(t, text, contents(t, helper))
	assert.Equal(t, unfinished, contents(t, greet))

	require.NoError(t, os.Remove(helper))
	d.write(greet, answer)
	d.do("try")
	assert.NotContains(t, d.do("1.1"), getItBack, "she has solved it without that file")
}

func TestAfterGitStashThereIsOneWayBack(t *testing.T) {
	const pop = "git stash pop"
	d, _ := newLabDesk(t)
	d.write(rule, withoutRule)
	d.run("env", "EMAIL=a@b", "git", "stash")
	d.do("1.1")
	d.write(greet, unfinished)
	d.do("list")
	d.run("env", "EMAIL=a@b", "git", "stash")
	assert.NotContains(t, d.refuses("try", pop), getItBack)
	assert.Contains(t, d.do("leave"), pop+" 'stash@{1}'", "the lab's edit, and not her answer")
	said := d.do("1.1")
	assert.NotContains(t, said, getItBack)
	assert.Equal(t, 1, strings.Count(said, pop))
	d.obey(said, pop)
	require.Equal(t, unfinished, contents(t, greet))

	d.run("env", "EMAIL=a@b", "GIT_COMMITTER_DATE=2020-01-01T00:00:00", "git", "stash")
	d.write(greet, unfinished+"\n// A later draft.\n")
	d.do("list")
	d.run("git", "restore", "steps")
	said = d.do("1.1")
	assert.NotContains(t, said, pop, "the copy is newer")
	d.obey(said, getItBack)
	assert.Contains(t, contents(t, greet), "A later draft")
}
