package change_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/change"
	"zeyrho/harness/lab/change/changetest"
	"zeyrho/harness/zoo"
)

const (
	file = "steps/01-map/kv/map.go"
	code = `package kv

const limit = 3

type Map struct{}

func (m *Map) Apply() {
	m.check()
	m.write()
}

func (m *Map) check() { _ = limit }

func (m *Map) write() {}

func (m *Map) Get() {}
`
	page = "## Apply it\n<!-- code: " + file + " Map.Apply nodoc -->\n```go\n# no heading\n```\n" +
		"## Is `it` *true*?\n<!-- code: " + file + " Map.check Map.Get -->\n```go\n```\n"
)

type clone struct {
	changetest.Copy
	t *testing.T
}

func newClone(t *testing.T) clone {
	return clone{t: t, Copy: changetest.Clone(t, map[string]string{
		file:                                  code,
		"steps/01-map/kv/scan.go":             "package kv\n\nfunc (m *Map) Scan() {}\n",
		"steps/02-concurrency/locked/lock.go": "package locked\n",
		"docs/inside/01-map.md":               page,
		"steps/01-map/README.md":              page,
	})}
}

func (c clone) edit(old, fresh string) change.Change {
	c.Write(file, strings.Replace(code, old, fresh, 1))
	return c.find()
}

func (c clone) find() change.Change { return change.Find(c.t.Context(), c.Dir, "01") }

func TestAChangeIsNamedWhetherOrNotItIsCommitted(t *testing.T) {
	const want = "You changed Map.Apply, in " + file + ":9.\n"
	c := newClone(t)
	assert.Equal(t, want, c.edit("m.write()", "m.Get()").String())
	c.Commit()
	assert.Contains(t, c.find().String(), "Map.Apply")

	c.Git("update-ref", "refs/remotes/upstream/main", "origin/main")
	c.Git("update-ref", "refs/remotes/origin/main", "HEAD")
	assert.Contains(t, c.find().String(), "Map.Apply", "pushed to a fork")

	c.Git("update-ref", "-d", "refs/remotes/upstream/main")
	c.Git("update-ref", "-d", "refs/remotes/origin/main")
	assert.Contains(t, c.find().String(), "Map.Apply", "without a remote")
}

func TestAnEditIsNamedWithoutTheCommitsBeforeIt(t *testing.T) {
	c := newClone(t)
	c.Write("steps/01-map/kv/update.go", "package kv\n\nfunc Update() {}\n")
	c.Commit()
	assert.Equal(t, "You changed Map.Apply, in "+file+":9.\n", c.edit("m.write()", "m.Get()").String())
}

func TestAStrayFileDoesNotTakeTheBlameForACommit(t *testing.T) {
	c := newClone(t)
	c.edit("m.write()", "m.Get()")
	c.Commit()
	c.Write("steps/01-map/notes.txt", "mine\n")
	assert.Equal(t, "You changed Map.Apply, in "+file+":9.\n", c.find().String())

	c.Write("steps/01-map/stories/mine.txt", "mine\n")
	assert.Equal(t, "You changed steps/01-map/stories/mine.txt.\n", c.find().String())
}

func TestWhatWasPulledThroughAForkIsNotTheReadersChange(t *testing.T) {
	for _, how := range []string{"--ff-only", "--no-rebase", "--rebase"} {
		for _, remote := range []string{"upstream", "school"} {
			t.Run(how+" "+remote, func(t *testing.T) {
				c := newClone(t)
				c.Git("update-ref", "-d", "refs/remotes/origin/main")
				c.Git("update-ref", "refs/remotes/"+remote+"/main", "HEAD")
				c.Git("switch", "--quiet", "--create", "fork")
				c.edit("m.write()", "m.Get()")
				c.Commit()
				c.Git("switch", "--quiet", "-")
				c.Git("reflog", "expire", "--expire=all", "HEAD") // as if that commit came from elsewhere
				if how != "--ff-only" {
					c.Write("steps/01-map/notes.txt", "mine\n")
					c.Commit()
				}
				c.Git("-c", "user.name=Pat", "-c", "user.email=pat@example.org", "pull", "--no-edit", how, ".", "fork")
				assert.True(t, c.find().IsEmpty(), c.find())
			})
		}
	}
}

func TestWhatWasFetchedFromAForkAndMergedIsNotTheReadersChange(t *testing.T) {
	for _, how := range []string{"merge", "merge FETCH_HEAD", "merge --no-ff --no-edit FETCH_HEAD", "merge @{u}", "rebase"} {
		t.Run(how, func(t *testing.T) {
			c := newClone(t)
			c.Git("update-ref", "refs/remotes/upstream/main", "HEAD")
			c.Git("switch", "--quiet", "--create", "fork")
			c.edit("m.write()", "m.Get()")
			c.Commit()
			c.Git("switch", "--quiet", "-")
			c.Git("reflog", "expire", "--expire=all", "HEAD") // as if that commit came from elsewhere
			c.Git("remote", "add", "--fetch", "school", ".")
			c.Git("branch", "--set-upstream-to", "school/fork")
			c.Git("fetch", "school")
			c.Git(strings.Fields("-c user.name=Pat -c user.email=pat@example.org " + how)...)
			assert.True(t, c.find().IsEmpty(), c.find())
		})
	}
}

func TestTheAdviceUndoesAStagedEdit(t *testing.T) {
	c := newClone(t)
	assert.NotContains(t, c.edit("m.write()", "m.Get()").String(), "staged")
	c.Write("steps/01-map/notes.txt", "mine\n")
	c.Git("add", "--all")
	_, advice, found := strings.Cut(c.find().String(), "To undo: git ")
	require.True(t, found, c.find())
	c.Git(strings.Fields(advice)...)
	assert.True(t, c.find().IsEmpty(), c.find())
	assert.FileExists(t, filepath.Join(c.Dir, "steps/01-map/notes.txt"))
}

// begin commits a change to Map.Apply as the exercises' tool does. how is a flag of git checkout.
func (c clone) begin(how, id string) {
	c.Git("checkout", "--quiet", how, "exercise/"+id)
	c.edit("m.write()", "m.Get()")
	c.Git("-c", "user.name=Pat", "-c", "user.email=pat@example.org", "commit", "--quiet", "--all", "--message=begun: "+id)
}

func TestAStarterIsNotTheReadersChange(t *testing.T) {
	c := newClone(t)
	c.begin("-b", "1.1")
	assert.Equal(t, "The exercise's branch changes Map.Apply, in "+file+":9.\n", c.find().String())
	assert.False(t, c.find().IsHunt)
	assert.Contains(t, c.edit("m.write()", "m.check()").String(), "You changed Map.Apply")
}

func TestAHuntsBugIsNeverNamed(t *testing.T) {
	for _, id := range []string{"hunt-1.17", "2.5"} { // the second has a page
		c := newClone(t)
		c.begin("--orphan", id)
		planted := c.find()
		assert.True(t, planted.IsHunt)
		assert.False(t, planted.IsEmpty(), "a failure is not the machine's fault")
		assert.Empty(t, planted.WithCommits().Packages())
		assert.Equal(t, "You haven't changed this step since the hunt planted its bug.\n", planted.String())

		c.Write(file, strings.NewReplacer("m.write()", "m.Get()", "= 3", "= 4").Replace(code))
		assert.Equal(t, "You changed limit, in "+file+":3.\n", c.find().WithCommits().String())
		c.Commit()
		assert.Equal(t, "You changed limit, in "+file+":3.\n", c.find().String())
	}
}

func TestTheUsersSettingsChangeNothing(t *testing.T) {
	c := newClone(t)
	c.Git("config", "diff.autoRefreshIndex", "false")
	c.Git("config", "diff.orderFile", "a file of another project")
	require.NoError(t, os.Chtimes(filepath.Join(c.Dir, file), time.Time{}, time.Now().Add(time.Hour)))
	assert.True(t, c.find().IsEmpty(), c.find())
}

func TestOnlyWhatDiffersIsNamed(t *testing.T) {
	c := newClone(t)
	c.Write("steps/02-concurrency/locked/lock.go", "package locked\n\nvar x int\n")
	assert.Contains(t, c.find().String(), "Git shows no changes")
	assert.True(t, c.find().IsEmpty())

	assert.Equal(t, "You changed "+file+".\n", c.edit("m.check()", "// Why?\n\n  m.check( )").String())
	assert.Equal(t, "You changed limit, in "+file+":3.\n", c.edit("= 3", "= 4").String())
	assert.Equal(t, "You changed kv.Map.Read and kv.Map.Get (deleted).\n", c.edit("Get", "Read").String())
	assert.Equal(t, "You changed "+file+".\n", c.edit("{}", "{").String(), "it does not compile")
}

func TestAChangeOfOnlyANumberIsTuning(t *testing.T) {
	c := newClone(t)
	assert.False(t, c.find().IsTuning())
	for _, amount := range []string{"6", "3 << 10", "2 * 3", "(3 << 10) / 2"} {
		assert.True(t, c.edit("= 3", "= "+amount).IsTuning(), amount)
	}
	for use, want := range map[string]bool{"2*limit": true, "limit/2": true, "limit+1": false, "3": false, "-limit": false} {
		assert.Equal(t, want, c.edit("_ = limit", "_ = "+use).IsTuning(), use)
	}
}

func TestASizeATimeOrAConstantInAFunctionIsASetting(t *testing.T) {
	const body = "{\nconst most = 5\nstart(1<<20, time.Second, 0)\n_ = T{\nRoom: 16,\n}\n_ = voters/2 + 1\n}"
	c := newClone(t)
	c.edit("{ _ = limit }", body)
	c.Commit()
	c.Git("update-ref", "refs/remotes/origin/main", "HEAD")
	for _, edit := range []struct {
		old, fresh string
		isTuning   bool
	}{
		{"1<<20", "512<<10", true},
		{"time.Second", "500*time.Millisecond", true},
		{"most = 5", "most = 10", true},
		{"time.Second", "time.Minute/2", true},
		{"Room: 16", "Room: 8", true},
		{"time.Second", "0*time.Second", false},
		{"most = 5", "most = 5*time.Second", false},
		{"voters/2", "voters/3", false},
		{"voters/2", "voters", false},
		{", 0)", ", 1)", false},
	} {
		changed := c.edit("{ _ = limit }", strings.Replace(body, edit.old, edit.fresh, 1))
		assert.Equal(t, edit.isTuning, changed.IsTuning(), edit.fresh)
	}
}

func TestAChangeOfLogicIsNoTuningEvenIfItIsCommitted(t *testing.T) {
	c := newClone(t)
	c.edit("_ = limit", "_ = limit > 0")
	c.Commit()
	c.Write(file, strings.NewReplacer("_ = limit", "_ = limit > 0", "= 3", "= 6").Replace(code))
	assert.False(t, c.find().IsTuning(), "a committed change of logic, and an edit to a constant")

	c.Git("update-ref", "refs/remotes/origin/main", "HEAD")
	assert.True(t, c.find().IsTuning(), "that commit is now ours")
	assert.False(t, c.edit("_ = limit", "_ = limit > 1").IsTuning())
}

func TestANewTestIsNoChangeToTheCode(t *testing.T) {
	c := newClone(t)
	c.Write("steps/01-map/stories/my_test.go", "package stories\n\nfunc TestMine() {}\n")
	assert.True(t, c.find().HasTest("steps/01-map/stories", "TestMine"))
	assert.Empty(t, c.find().Packages())
}

func TestWithoutGitTheDatesTell(t *testing.T) {
	c := newClone(t)
	require.NoError(t, os.RemoveAll(filepath.Join(c.Dir, ".git")))
	assert.Contains(t, c.find().String(), "Cannot tell what you changed")
	assert.False(t, c.find().IsEmpty())

	require.NoError(t, os.Chtimes(filepath.Join(c.Dir, file), time.Time{}, time.Now().Add(time.Hour)))
	assert.Regexp(t, `(?s)^Judging by modification times.*`+file, c.find().String())
	assert.Equal(t, change.SamePackage, c.find().To("kv.Map.Get"))
}

func TestNearness(t *testing.T) {
	changed := newClone(t).edit("_ = limit", "m.write()")
	for function, want := range map[string]change.Nearness{
		"kv.Map.check": change.SameFunction, "steps/01-map/kv.Map.check": change.SameFunction,
		"kv.Map.Apply": change.Caller, "kv.Map.write": change.Caller, "kv.Map.Get": change.SameFile,
		"kv.Map.Scan": change.SamePackage, "locked.Map.check": change.Far, "": change.Far,
	} {
		assert.Equal(t, want, changed.To(function), function)
	}
}

func TestTheLinkLeadsToTheSectionThatQuotesTheFunction(t *testing.T) {
	const apply, check = "docs/inside/01-map.md#apply-it", "docs/inside/01-map.md#is-it-true"
	c := newClone(t)
	assert.Empty(t, c.find().Sections(""))
	assert.Equal(t, []string{check}, c.edit("Get() {}", "Get() { return }").Sections(""))
	assert.Equal(t, []string{apply}, c.edit("write() {}", "write() { return }").Sections(""), "no page quotes it, but its caller")
	assert.Equal(t, []string{apply, check}, c.edit("m.check()", "").Sections(""), "the changed line calls another")

	c.Write(file, strings.NewReplacer("m.write()", "", "Get() {}", "Get() { return }").Replace(code))
	assert.Equal(t, []string{check}, c.find().Sections("kv.Map.Get"))

	c.Write(file, code+"func Save() {}\n")
	c.Write("docs/inside/01-map.md", "## Open\n<!-- code: steps/01-map/store/open.go Open -->\n```go\nkv.Save()\n```\n")
	assert.Equal(t, []string{"docs/inside/01-map.md#open"}, c.find().Sections(""), "only another package's call is quoted")
}

func TestAPlayTeachesAFunctionThatNoOtherListingShows(t *testing.T) {
	frame := func(signature string) string {
		return "```go\n" + signature + "\n}\n```\n\n<sup>[" + file + "](../../" + file + ")</sup>\n"
	}
	c := newClone(t)
	c.Write("docs/inside/01-map.md", "## Watch\n"+frame("func (m *Map) write() {")+frame("func (m *Map) Get() {")+page)
	assert.Equal(t, []string{"docs/inside/01-map.md#watch"}, c.edit("write() {}", "write() { return }").Sections(""))
	assert.Equal(t, []string{"docs/inside/01-map.md#is-it-true"}, c.edit("Get() {}", "Get() { return }").Sections(""))
}

func TestARuleIsDisturbedOnlyByAChangeToItsLines(t *testing.T) {
	removes := zoo.Bug{Edits: []zoo.Edit{{In: "kv.Map.Apply", Old: "m.check()\n"}}}
	inserts := zoo.Bug{Edits: []zoo.Edit{{In: "kv.Map.Apply", Old: "m.write()\n", New: "m.write()\nm.Get()\n"}}}
	c := newClone(t)
	changed := c.edit("m.check()", "")
	assert.True(t, change.Disturbs(c.Dir, removes))
	assert.False(t, change.Disturbs(c.Dir, inserts))
	assert.Equal(t, 1, changed.Shares(removes))
	assert.Zero(t, changed.Shares(inserts))

	c.edit("m.write()", "m.write()\nm.Get()")
	assert.False(t, change.Disturbs(c.Dir, removes))
	assert.True(t, change.Disturbs(c.Dir, inserts))
}
