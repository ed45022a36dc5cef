package house_test

import (
	"maps"
	"os"
	"slices"
	"strings"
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
	"nothing else at the top level":              house.TopLevel,
	"no step imports a later one or the harness": house.Staircase,
	"every step has its parts and a recipe":      house.Recipes,
	"the tests of steps look from outside":       house.OutsideTests,
	"nothing runs unseen, and no test sleeps":    house.NoMagic,
	"a folder serves one kind of user":           house.Wings,
	"slow tests run only when asked for":         house.SlowTests,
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
		"a stray file at the top":           {house.TopLevel, "notes/todo.md", "x", "notes: does not belong"},
		"a later step is imported":          {house.Staircase, "steps/01-map/kv/a.go", `package kv; import _ "zeyrho/steps/02-concurrency/store"`, "a later step"},
		"a package starts nodes":            {house.Staircase, "steps/01-map/kv/a.go", `package kv; import _ "zeyrho/harness/lab"`, "imports zeyrho/harness/lab"},
		"a program is imported":             {house.Staircase, "steps/01-map/kv/a.go", `package kv; import _ "zeyrho/steps/01-map/command"`, "only a main.go may"},
		"the lab knows replication":         {house.Staircase, "harness/lab/a.go", `package lab; import _ "zeyrho/steps/05-replication/node"`, "a later step"},
		"a test imports the harness":        {house.Staircase, "steps/01-map/kv/a_test.go", `package kv_test; import _ "zeyrho/harness/check"`, "imports zeyrho/harness/check"},
		"a step without README":             {house.Recipes, "steps/02-concurrency/README.md", "", "02-concurrency/README.md: every step has one"},
		"a test from within":                {house.OutsideTests, "steps/01-map/kv/a_test.go", "package kv", "make it kv_test"},
		"a test that sleeps":                {house.NoMagic, "harness/a_test.go", "package a\nimport \"time\"\nfunc f() { time.Sleep(1) }", "a_test.go:3:12: time.Sleep"},
		"the judge imports the matrix":      {house.Wings, "harness/internal/judge/a.go", `package judge; import _ "zeyrho/harness/internal/matrix/audit"`, "so the judge depends on it"},
		"a shared package takes a side":     {house.Wings, "harness/internal/text/describe/a.go", `package describe; import _ "zeyrho/harness/internal/judge/raft/rafttrace"`, "so a package that all of them use depends on it"},
		"a shared package plays stories":    {house.Wings, "harness/internal/sys/poll/a.go", `package poll; import _ "zeyrho/harness/internal/stories"`, "so a package that all of them use depends on it"},
		"a shared package draws a page":     {house.Wings, "harness/internal/rig/a.go", `package rig; import _ "zeyrho/harness/internal/docs/svg"`, "so a package that all of them use depends on it"},
		"a new folder at the top":           {house.Wings, "harness/util/a.go", `package util`, "whom does it serve?"},
		"a checker takes a side":            {house.Wings, "harness/check/a.go", `package check; import _ "zeyrho/harness/sim"`, "so a package that all of them use depends on it"},
		"the simulator draws a run's page":  {house.Wings, "harness/sim/a.go", `package sim; import _ "zeyrho/harness/page"`, "so a test of our steps depends on it"},
		"a chart imports the judge":         {house.Wings, "harness/plot/a.go", `package main; import _ "zeyrho/harness/internal/judge"`, "so a package for the pages depends on it"},
		"a folder serves nobody":            {house.Wings, "harness/internal/util/a.go", `package util`, "whom does it serve?"},
		"the judge uses our Raft":           {house.Wings, "harness/internal/judge/a.go", `package judge; import _ "zeyrho/steps/07-failover/election"`, "so the judge depends on it"},
		"a test of the judge uses our Raft": {house.Wings, "harness/internal/judge/a_test.go", `package judge; import _ "zeyrho/steps/07-failover/election"`, "so the judge depends on it"},
		"a test that is slow by default":    {house.SlowTests, "harness/a_test.go", "package a\nvar long = !testing.Short()", "a_test.go:2:13: testing.Short"},
		"an init function":                  {house.NoMagic, "harness/a.go", "package a\nfunc init() {}", "a.go:2:1: init"},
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
		found := house.Staircase(read(t, map[string]string{
			file:                 `package a; import _ "zeyrho/harness/lab/a"`,
			"harness/lab/a/a.go": `package a; import _ "zeyrho/harness/b"`,
			"harness/b/b.go":     `package b; import _ "zeyrho/steps/07-failover/election"`,
		}))
		require.Len(t, found, 1, file)
		assert.Contains(t, found[0], "step 05 needs a later step")
		assert.Contains(t, found[0], "harness/lab/a → harness/b → steps/07-failover/election")
	}
}

func TestImportsAreFollowedThroughOtherPackages(t *testing.T) {
	const (
		judge, simulator, matrix, rig = "harness/judge", "harness/simulate", "harness/internal/matrix", "harness/internal/rig"
		early, late                   = "steps/04-journal/disk", "steps/05-replication/node"
	)
	targets := []string{"harness/internal/judge/stages", "harness/internal/matrix/audit", "harness/scenario", "harness/report", early, late, "harness/a"}
	allowed := map[string][]string{
		judge:     {"harness/internal/judge/stages", early, "harness/a"},
		simulator: {"harness/internal/judge/stages", early, "harness/a"},
		matrix:    {"harness/internal/matrix/audit", early, late, "harness/a"},
		rig:       {early, late, "harness/a"},
	}
	for start := range allowed {
		for _, target := range targets {
			for file, compiled := range map[string]bool{start + "/b.go": true, "harness/b/b.go": true, "harness/b/b_test.go": false, "harness/unused/b.go": false} {
				found := house.Wings(read(t, map[string]string{
					start + "/a.go":  `package a; import _ "zeyrho/harness/a"`,
					"harness/a/a.go": `package a; import _ "zeyrho/harness/b"`,
					file:             `package b; import _ "zeyrho/` + target + `"`,
				}))
				found = slices.DeleteFunc(found, func(f string) bool { return strings.Contains(f, "whom does it serve?") }) // a and b
				if slices.Contains(allowed[start], target) || !compiled {
					assert.Empty(t, found, "%s reaches %s through %s", start, target, file)
				} else if assert.Len(t, found, 1, "%s reaches %s through %s", start, target, file) {
					assert.Contains(t, found[0], file+": imports zeyrho/"+target)
					assert.Regexp(t, `\(`+start+` → (harness/a → harness/b → )?`+target, found[0])
				}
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
