package house_test

import (
	"maps"
	"os"
	"slices"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/house"
)

const root = "../.."

// repository reads what git tracks. Where there is no git (an unpacked
// archive) there is nothing to compare with.
func repository(t *testing.T) *house.Tree {
	names, err := house.Tracked(root)
	if err != nil {
		t.Skipf("cannot ask git what belongs here: %v", err)
	}
	// Only for go test's cache, which must go stale when the index changes.
	_, _ = os.Stat(root + "/.git/index")
	tree, err := house.Read(os.DirFS(root), names)
	require.NoError(t, err)
	return tree
}

var rules = map[string]house.Rule{
	"nothing else at the top level":               house.TopLevel,
	"no step imports a later one or the harness":  house.Staircase,
	"every step has its parts and a recipe":       house.Recipes,
	"the tests of steps look from outside":        house.OutsideTests,
	"nothing runs unseen, and no test sleeps":     house.NoMagic,
	"yours and ours stay apart":                   house.Wings,
	"the simulator needs no matrix or later step": house.SimulatorImports,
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

func read(t *testing.T, files map[string]string) *house.Tree {
	fsys := fstest.MapFS{}
	for name, text := range files {
		fsys[name] = &fstest.MapFile{Data: []byte(text)}
	}
	tree, err := house.Read(fsys, slices.Sorted(maps.Keys(files)))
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
		rule house.Rule
		file string // added to the good tree, or put in the place of a file
		text string // "" takes the file away
		want string
	}{
		"a stray file at the top":       {house.TopLevel, "notes/todo.md", "x", "notes: does not belong"},
		"a later step is imported":      {house.Staircase, "steps/01-map/kv/a.go", `package kv; import _ "zeyrho/steps/02-concurrency/store"`, "a later step"},
		"a package starts nodes":        {house.Staircase, "steps/01-map/kv/a.go", `package kv; import _ "zeyrho/harness/lab"`, "imports zeyrho/harness/lab"},
		"a program is imported":         {house.Staircase, "steps/01-map/kv/a.go", `package kv; import _ "zeyrho/steps/01-map/command"`, "only a main.go may"},
		"the lab knows replication":     {house.Staircase, "harness/lab/a.go", `package lab; import _ "zeyrho/steps/05-replication/node"`, "a later step"},
		"a test imports the harness":    {house.Staircase, "steps/01-map/kv/a_test.go", `package kv_test; import _ "zeyrho/harness/check"`, "imports zeyrho/harness/check"},
		"a step without README":         {house.Recipes, "steps/02-concurrency/README.md", "", "02-concurrency/README.md: every step has one"},
		"a test from within":            {house.OutsideTests, "steps/01-map/kv/a_test.go", "package kv", "make it kv_test"},
		"a test that sleeps":            {house.NoMagic, "harness/a_test.go", "package a\nimport \"time\"\nfunc f() { time.Sleep(1) }", "a_test.go:3:12: time.Sleep"},
		"yours imports ours":            {house.Wings, "harness/internal/judge/a.go", `package judge; import _ "zeyrho/harness/internal/matrix/audit"`, "from outside ours"},
		"a shared package takes a side": {house.Wings, "harness/internal/describe/a.go", `package describe; import _ "zeyrho/harness/internal/judge/raft/trace"`, "from outside yours"},
		"the judge uses our Raft":       {house.Wings, "harness/internal/judge/a.go", `package judge; import _ "zeyrho/steps/07-failover/election"`, "not judged by the code of ours"},
		"an init function":              {house.NoMagic, "harness/a.go", "package a\nfunc init() {}", "a.go:2:1: init"},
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

func TestTheSimulatorsImportsAreFollowedThroughOtherPackages(t *testing.T) {
	for dir, forbidden := range map[string]bool{
		"harness/report":                true,
		"harness/scenario":              true,
		"harness/internal/matrix/audit": true,
		"steps/05-replication/node":     true,
		"steps/04-journal/disk":         false,
		"harness/internal/a":            false, // a cycle
	} {
		for file, compiled := range map[string]bool{
			"harness/simulate/b.go":        true,
			"harness/internal/b/b.go":      true,
			"harness/internal/b/b_test.go": false,
			"harness/internal/unused/b.go": false,
		} {
			found := house.SimulatorImports(read(t, map[string]string{
				"harness/simulate/main.go": `package main; import _ "zeyrho/harness/internal/a"`,
				"harness/internal/a/a.go":  `package a; import _ "zeyrho/harness/internal/b"`,
				file:                       `package b; import _ "zeyrho/` + dir + `"`,
			}))
			if !forbidden || !compiled {
				assert.Empty(t, found, "%s imports %s", file, dir)
			} else if assert.Len(t, found, 1, "%s imports %s", file, dir) {
				assert.Contains(t, found[0], file+": imports zeyrho/"+dir)
				assert.Regexp(t, `\(harness/simulate → (harness/internal/a → harness/internal/b → )?`+dir, found[0])
			}
		}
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
