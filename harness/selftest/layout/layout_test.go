package layout_test

import (
	"maps"
	"os"
	"slices"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/selftest/layout"
)

const root = "../../.."

// repository reads what git tracks. Where there is no git (an unpacked
// archive) there is nothing to compare with.
func repository(t *testing.T) *layout.Tree {
	names, err := layout.Tracked(root)
	if err != nil {
		t.Skipf("cannot ask git what belongs here: %v", err)
	}
	// Only for go test's cache, which must go stale when the index changes.
	_, _ = os.Stat(root + "/.git/index")
	tree, err := layout.Read(os.DirFS(root), names)
	require.NoError(t, err)
	return tree
}

var rules = map[string]layout.Rule{
	"nothing else at the top level":              layout.TopLevel,
	"no step imports a later one or the harness": layout.Staircase,
	"every step has its parts and a recipe":      layout.Recipes,
	"the tests of steps look from outside":       layout.OutsideTests,
	"nothing runs unseen, and no test sleeps":    layout.NoMagic,
	"imports between wings only go down":         layout.Wings,
	"slow tests run only when asked for":         layout.SlowTests,
}

func TestTheRepositoryKeepsTheRulesOfTheHouse(t *testing.T) {
	tree := repository(t)
	require.NotEmpty(t, tree.Go)
	for name, rule := range rules {
		t.Run(name, func(t *testing.T) {
			for _, f := range rule(tree) {
				t.Error(f)
			}
		})
	}
}

// good is a small repository in which nothing is wrong.
func good() map[string]string {
	return map[string]string{
		"README.md":                            "",
		".ci/run":                              "",
		"steps/01-map/main.go":                 "// Map is step 01.\npackage main\n\nfunc main() {}\n",
		"steps/01-map/README.md":               "",
		"steps/01-map/store/open.go":           "// Package store is a recipe.\npackage store\n\n// Open opens.\nfunc Open() {}\n",
		"steps/02-concurrency/main.go":         "// More is step 02.\npackage main\n\nfunc main() {}\n",
		"steps/02-concurrency/README.md":       "",
		"steps/02-concurrency/store/open.go":   "// Package store is a recipe.\npackage store\n\nimport _ \"zeyrho/steps/01-map/store\"\n",
		"steps/02-concurrency/store/a_test.go": "package store_test\n",
	}
}

func read(t *testing.T, files map[string]string) *layout.Tree {
	fsys := fstest.MapFS{}
	for name, text := range files {
		fsys[name] = &fstest.MapFile{Data: []byte(text)}
	}
	tree, err := layout.Read(fsys, slices.Sorted(maps.Keys(files)))
	require.NoError(t, err)
	return tree
}

func TestAGoodTreeHasNoFindings(t *testing.T) {
	tree := read(t, good())
	for name, rule := range rules {
		assert.Empty(t, rule(tree), name)
	}
}

func TestEveryRuleSeesWhatItForbids(t *testing.T) {
	for name, c := range map[string]struct {
		rule layout.Rule
		file string // added to the good tree, or put in the place of a file
		text string // "" takes the file away
		want string
	}{
		"a stray file at the top":           {layout.TopLevel, "notes/todo.md", "x", "notes: does not belong"},
		"a later step is imported":          {layout.Staircase, "steps/01-map/kv/a.go", `package kv; import _ "zeyrho/steps/02-concurrency/store"`, "a later step"},
		"transactions import shards":        {layout.Staircase, "steps/08-transactions/wire/a.go", `package wire; import _ "zeyrho/steps/08-transactions/shards"`, "transactions need shards"},
		"a package starts nodes":            {layout.Staircase, "steps/01-map/kv/a.go", `package kv; import _ "zeyrho/harness/lab"`, "imports zeyrho/harness/lab"},
		"a program is imported":             {layout.Staircase, "steps/01-map/kv/a.go", `package kv; import _ "zeyrho/steps/01-map/command"`, "only a main.go may"},
		"the lab knows snapshots":           {layout.Staircase, "harness/lab/a.go", `package lab; import _ "zeyrho/steps/06-catchup/catchup"`, "a later step"},
		"a test imports the harness":        {layout.Staircase, "steps/01-map/kv/a_test.go", `package kv_test; import _ "zeyrho/harness/rig/check"`, "imports zeyrho/harness/rig/check"},
		"a step without README":             {layout.Recipes, "steps/02-concurrency/README.md", "", "02-concurrency/README.md: every step has one"},
		"a test from within":                {layout.OutsideTests, "steps/01-map/kv/a_test.go", "package kv", "make it kv_test"},
		"a test that sleeps":                {layout.NoMagic, "harness/a_test.go", "package a\nimport \"time\"\nfunc f() { time.Sleep(1) }", "a_test.go:3:12: time.Sleep"},
		"the judge imports the matrix":      {layout.Wings, "harness/judge/a.go", `package judge; import _ "zeyrho/harness/matrix/audit"`, "the wing judge may import only [rig util]"},
		"a new folder at the top":           {layout.Wings, "harness/misc/a.go", `package misc`, "is in no wing"},
		"a small tool imports a step":       {layout.Wings, "harness/util/poll/a.go", `package poll; import _ "zeyrho/steps/01-map/kv"`, "util may import no step"},
		"the judge uses our Raft":           {layout.Wings, "harness/judge/a.go", `package judge; import _ "zeyrho/steps/07-failover/election"`, "the judge needs a step after 04"},
		"a test of the judge uses our Raft": {layout.Wings, "harness/judge/a_test.go", `package judge; import _ "zeyrho/steps/07-failover/election"`, "the judge needs a step after 04"},
		"a test that is slow by default":    {layout.SlowTests, "harness/a_test.go", "package a\nvar long = !testing.Short()", "a_test.go:2:13: testing.Short"},
		"an init function":                  {layout.NoMagic, "harness/a.go", "package a\nfunc init() {}", "a.go:2:1: init"},
	} {
		t.Run(name, func(t *testing.T) {
			files := good()
			files[c.file] = c.text
			if c.text == "" {
				delete(files, c.file)
			}
			found := c.rule(read(t, files))
			require.Len(t, found, 1)
			assert.Contains(t, found[0], c.want)
		})
	}
}

func TestAStepReachesNoLaterStepThroughTheLab(t *testing.T) {
	for _, file := range []string{"steps/05-replication/command/a.go", "steps/05-replication/node/a_test.go"} {
		found := layout.Staircase(read(t, map[string]string{
			file:                 `package a; import _ "zeyrho/harness/lab/a"`,
			"harness/lab/a/a.go": `package a; import _ "zeyrho/harness/b"`,
			"harness/b/b.go":     `package b; import _ "zeyrho/steps/07-failover/election"`,
		}))
		require.Len(t, found, 1, file)
		assert.Contains(t, found[0], "step 05 needs a later step")
		assert.Contains(t, found[0], "harness/lab/a → harness/b → steps/07-failover/election")
	}
}

func TestWhatIsAllowedIsNotReported(t *testing.T) {
	files := good()
	files["harness/a.go"] = "package a\n\ntype t int\n\nfunc (t) init() {}\n"
	files["harness/a_test.go"] = "package a_test\n\nimport (\n\t_ \"testing/synctest\"\n\t\"time\"\n)\n\nfunc f() { time.Sleep(1) }\n"
	files["steps/01-map/command/a.go"] = `package command; import _ "zeyrho/harness/lab"`
	files["harness/testdata/broken.go"] = "this is not Go"
	tree := read(t, files)
	for name, rule := range rules {
		assert.Empty(t, rule(tree), name)
	}
}
