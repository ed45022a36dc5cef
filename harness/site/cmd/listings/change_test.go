package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/change/changetest"
	"zeyrho/harness/lab/player/counterparts"
	"zeyrho/harness/util/testdir"
)

func git(t *testing.T, root string, args ...string) {
	t.Helper()
	cmd := exec.Command("git", append([]string{"-c", "user.name=A", "-c", "user.email=a@example.org"}, args...)...)
	cmd.Dir, cmd.Env = root, []string{"GIT_CONFIG_NOSYSTEM=1"}
	out, err := cmd.CombinedOutput()
	require.NoError(t, err, "%s", out)
}

// narrowed returns what make refresh takes for the change in a clone, or nil, and what it says about that.
func narrowed(t *testing.T, root string) (*changeSet, string) {
	var said strings.Builder
	c := &checker{root: root, out: &said}
	c.narrow(t.Context())
	return c.change, said.String()
}

func TestTheChangeIsWhatOriginLacksOrElseTheLastCommit(t *testing.T) {
	root := writeSmall(t, "x\n", "harness/scripts/clone.sh", testdir.Text(t, "../../../scripts/clone.sh"))
	write := func(name string) { require.NoError(t, os.WriteFile(filepath.Join(root, name), []byte("new\n"), 0o644)) }
	commit := func() {
		git(t, root, "add", ".")
		git(t, root, "commit", "-m", "x")
	}
	files := func() []string {
		ch, said := narrowed(t, root)
		require.NotNil(t, ch, said)
		return ch.files
	}
	git(t, root, "init")
	commit()
	_, said := narrowed(t, root)
	require.Contains(t, said, "no origin/main")

	write("pushed")
	commit()
	git(t, root, "update-ref", "refs/remotes/origin/main", "HEAD")
	assert.Equal(t, []string{"pushed"}, files())

	write("committed")
	commit()
	write("Makefile")
	write("untracked")
	assert.ElementsMatch(t, []string{"committed", "Makefile", "untracked"}, files())
}

func TestAChangeRunsAllCommandsOfThePagesThatItAffectsAndNoOthers(t *testing.T) {
	const builds, reads = "<!-- run: echo a >$TMP/f -->\n´´´text\n´´´\n", "<!-- run: cat $TMP/f docs/data -->\n´´´text\nold\n´´´\n"
	root := writeSmall(t, builds+reads, "docs/data", "b\n",
		"other.md", "<!-- run: false -->\n```text\n```\n<!-- code: docs/data -->\n```text\nold\n```\n")
	ch := &changeSet{root: root, files: []string{"docs/data"}}
	c := checkAll(t, root, &checker{refresh: true, depth: usualDepth, change: ch})
	assert.Empty(t, c.findings)
	assert.ElementsMatch(t, []string{"docs/index.md", "other.md"}, c.changed)
	assert.Subset(t, linesOf(root, "docs/index.md"), []string{"a", "b"})
}

func TestALaterStepRunsOnlyIfAnOutputHasChangedOrItsPageNamesTheFile(t *testing.T) {
	const source = "steps/01-map/kv/map.go"
	block := func(command, body string) string {
		return "<!-- run: " + command + " -->\n```text\n" + body + "\n```\n"
	}
	for _, test := range []struct {
		name, edited, prose  string
		isResumed, runsLater bool
	}{
		{name: "the same output", edited: "package kv\n// new\n"},
		{name: "another output", edited: "package other\n", runsLater: true},
		{name: "an output that is renewed already", edited: "package other\n", isResumed: true, runsLater: true},
		{name: "a quoted file", edited: "package kv\n// new\n", prose: source + "\n", runsLater: true},
	} {
		clone := changetest.Clone(t, map[string]string{
			source: "package kv\n", "steps/02-concurrency/data": "x\n",
			"own.md":   block("head -n 1 "+source, "package kv"),
			"later.md": test.prose + block("cat steps/01-map/kv/*.go steps/02-concurrency/data", "package kv\nx"),
		})
		clone.Write(source, test.edited)
		if test.isResumed {
			clone.Write("own.md", block("head -n 1 "+source, "package other"))
		}
		ch, said := narrowed(t, clone.Dir)
		require.NotNil(t, ch, said)
		c := checkAll(t, clone.Dir, &checker{refresh: true, depth: usualDepth, change: ch})
		assert.Empty(t, c.findings, test.name)
		assert.Equal(t, test.runsLater, slices.Contains(c.changed, "later.md"), test.name)
		assert.Equal(t, test.runsLater, len(c.left) == 0, "%s: it must say what it has left out", test.name)
	}
}

func TestAnOldListingCountsOnceAlthoughItsPageIsCheckedTwice(t *testing.T) {
	const source = "steps/01-map/kv/map.go"
	clone := changetest.Clone(t, map[string]string{
		source: "package kv\n", "steps/02-concurrency/data": "x\n", "picture.svg": "old\n",
		"later.md": "<!-- code: steps/02-concurrency/data -->\n```text\nold\n```\n" +
			"<!-- run: cat steps/01-map/kv/*.go steps/02-concurrency/data -->\n```text\npackage kv\nx\n```\n",
	})
	clone.Write(source, "package other\n")
	clone.Write("picture.svg", "new\n")
	ch, said := narrowed(t, clone.Dir)
	require.NotNil(t, ch, said)
	c := checkAll(t, clone.Dir, &checker{depth: usualDepth, change: ch})
	assert.Len(t, c.findings, 2)
	assert.Contains(t, c.summary(), "Nothing needs an edit by hand. Old blocks: 2.")
}

func TestAPlayWaitsOnlyIfItListsNoCodeOfAChangedFile(t *testing.T) {
	root, err := filepath.Abs("../../../..")
	require.NoError(t, err)
	ch := &changeSet{root: root}
	require.NoError(t, ch.listPackages(t.Context()))
	const inside = "docs/inside/07-failover.md"
	p, err := parsePage(inside, strings.Join(linesOf(root, inside), "\n"))
	require.NoError(t, err)
	b := p.blocks[slices.IndexFunc(p.blocks, func(b block) bool { return b.is("play") && b.directive.arg == "07-leader-dies" })]
	for file, isDirect := range map[string]bool{
		"steps/07-failover/election/election.go":       true,
		"steps/05-replication/replication/leader.go":   false,
		"steps/07-failover/stories/01-leader-dies.txt": true,
		"docs/plays/07-leader-dies.yml":                true,
		"steps/07-failover/reads/reads.go":             false,
	} {
		ch.files = []string{file}
		assert.True(t, ch.affects(p, b), file)
		assert.Equal(t, isDirect, ch.affectsDirectly(p, b), file)
	}
}

func TestAChangeAffectsTheOutputsThatDependOnIt(t *testing.T) {
	const election, kv = "steps/07-failover/election/election.go", "steps/01-map/kv/map.go"
	root, err := filepath.Abs("../../../..")
	require.NoError(t, err)
	ch := &changeSet{root: root}
	require.NoError(t, ch.listPackages(t.Context()))
	for _, c := range []struct {
		page, directive    string
		affects, leavesOut []string
	}{
		{"docs/inside/07-failover.md", "play: 07-leader-dies",
			[]string{election, kv, "harness/zoo/bugs/07w1-leads-without-majority.diff", "steps/07-failover/stories/02-majority.txt", "docs/inside/07-failover.md", "go.mod", "harness/site/cmd/listings/play.go"},
			[]string{"steps/08-transactions/mvcc/map.go", "steps/07-failover/election/election_test.go", "steps/07-failover/README.md", "harness/zoo/bugs/04a-no-fsync.diff"}},
		{"docs/inside/05-replication.md", "play: 05-booking", []string{kv}, []string{election}},
		{"docs/inside/04-journal.md", "play: 04-early-read", []string{kv, "docs/plays/04-early-read.yml", "docs/assets/play-04-early-read-1.svg"}, []string{election, "docs/plays/05-booking.yml"}},
		{"docs/members.md", "shell: steps/07-failover -dir x", []string{election, kv}, []string{"harness/matrix/engines/clustersim/scenario.go"}},
		{"docs/05-replication.md", "drawn: go run ./harness/site/cmd/plot 05-right-node", []string{kv, "docs/runs/05-right-node.story.txt"}, []string{election, "harness/zoo/bugs/07w1-leads-without-majority.diff"}},
		{"docs/workshop-raft.md", "drawn: go run ./harness/site/cmd/plot 07-figure-8", []string{"solutions/from-scratch/07/election.go"}, []string{election}},
		{"docs/03-server.md", "judge: docs/runs/03-kill-restart.jsonl", []string{"docs/runs/03-kill-restart.jsonl", "harness/rig/check/check.go"}, []string{election, "harness/zoo/bugs/07w1-leads-without-majority.diff"}},
		{"docs/from-scratch/02-lock.md", "piece: store.go", []string{"solutions/from-scratch/01/store.go", "harness/judge/verdict.go"}, []string{election, kv, counterparts.File}},
		{"docs/harness.md", "run: make diff-7", []string{counterparts.File}, nil},
	} {
		verb, arg, _ := strings.Cut(c.directive, ": ")
		for _, file := range slices.Concat(c.affects, c.leavesOut) {
			ch.files = []string{file}
			got := ch.affects(&page{path: c.page}, block{directive: &directive{verb: verb, arg: arg}})
			assert.Equal(t, slices.Contains(c.affects, file), got, "does %s affect %s?", file, c.directive)
		}
	}
}

func TestTheLastLineOfARefreshNeverAdvisesAnother(t *testing.T) {
	c, _ := checkSmall(t, true, "<!-- code: gone.go F -->\n´´´go\nx\n´´´\n<!-- run: echo b -->\n´´´text\na\n´´´\n")
	assert.Equal(t, "\nFiles refreshed: 1. Problems that need an edit by hand: 1, listed above.", c.summary())
}

func TestAPageThatCannotBeWrittenKeepsItsText(t *testing.T) {
	const text = "<!-- code: docs/data -->\n```text\n```\n"
	root := writeSmall(t, text, "docs/data", "b\n", "docs/index.md.new/in-the-way", "")
	c := &checker{root: root, refresh: true, out: t.Output()}
	require.Error(t, c.check(t.Context(), []string{"docs/index.md"}))
	assert.Equal(t, text, strings.Join(linesOf(root, "docs/index.md"), "\n"))
}
