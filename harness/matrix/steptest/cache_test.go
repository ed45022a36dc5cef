package steptest

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/matrix/batch"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/util/progress"
	"zeyrho/harness/util/slicesx"
	"zeyrho/harness/util/textfile"
	"zeyrho/harness/zoo"
)

// cacheFixture is a cache's file, and a file that stands for the driver.
type cacheFixture struct {
	*testing.T
	file, driver, settings string
}

func newCacheFixture(t *testing.T) *cacheFixture {
	f := &cacheFixture{T: t, file: filepath.Join(t.TempDir(), "cache"), driver: filepath.Join(t.TempDir(), "driver")}
	f.rebuild("ours")
	return f
}

func (f *cacheFixture) rebuild(code string) { require.NoError(f, textfile.Write(f.driver, code)) }

func (f *cacheFixture) load() *cache {
	c, err := loadCache(f.file, f.settings, f.driver)
	require.NoError(f, err)
	return c
}

// hits returns those of runs that the next make step-N would skip.
func (f *cacheFixture) hits(runs []batch.Run) []batch.Run {
	c := f.load()
	return slicesx.Filter(runs, func(r batch.Run) bool {
		_, ok := c.lookup(r.Job)
		return ok
	})
}

func TestOnlyTheExpectedResultsOfDeterministicRunsAreCached(t *testing.T) {
	f := newCacheFixture(t)
	runs := pretend("07", in(map[string]check.Finding{
		"figure-8 07-election": badLeader,
		"reigns 07-election":   {Checker: "gap", Verdict: check.Inconclusive},
		"split 06":             {Checker: "linearizability", Verdict: check.Pass},
	})).runs
	retried := slices.IndexFunc(runs, func(r batch.Run) bool { return r.Scenario == "everything" })
	runs[retried].Undecided = "the first try was inconclusive"
	f.load().save(runs)

	c := f.load()
	for i, r := range runs {
		_, ok := c.lookup(r.Job)
		assert.Equal(t, r.OK && r.World == "sim" && r.Scenario != "bad-gateway" && i != retried, ok, nameOf(r.Job))
	}
	otherSeed := f.hits(runs)[0].Job
	otherSeed.Seed = 3
	_, ok := c.lookup(otherSeed)
	assert.False(t, ok)
}

func TestACachedRunPrintsTheSameAndSaysThatItWasCached(t *testing.T) {
	f, first := newCacheFixture(t), pretend("07", asPlanned)
	f.load().save(first.runs)
	jobs := slicesx.Map(f.hits(first.runs), func(r batch.Run) batch.Job { return r.Job })
	b := &batch.Batch{Progress: progress.New(0), Cached: f.load().lookup} // it has no Runner, so it cannot run a job
	cached, err := b.Run(t.Context(), jobs)
	require.NoError(t, err)

	again := pretend("07", asPlanned)
	for _, r := range cached {
		again.runs[slices.IndexFunc(again.runs, func(o batch.Run) bool { return nameOf(o.Job) == nameOf(r.Job) })] = r
	}
	assert.Equal(t, first.lessonsIn(first.runs), again.lessonsIn(again.runs))
	assert.NotContains(t, finish(first), "Cached")
	assert.Contains(t, finish(again), fmt.Sprintf("Cached: %d of %d scenario runs.\n", len(jobs), len(first.runs)))
}

func TestAChangeThatCouldAlterAResultMissesTheCache(t *testing.T) {
	runs := pretend("05", asPlanned).runs
	for name, change := range map[string]func(*cacheFixture){
		"the program":    func(f *cacheFixture) { f.rebuild("hers") },
		"FULL=1":         func(f *cacheFixture) { f.settings = "full" },
		"a planted bug":  func(f *cacheFixture) { f.Setenv(zoo.Variable, "05a") },
		"the runtime":    func(f *cacheFixture) { f.Setenv("GODEBUG", "panicnil=1") },
		"a damaged file": func(f *cacheFixture) { require.NoError(f, os.Truncate(f.file, 1000)) },
	} {
		t.Run(name, func(t *testing.T) {
			f := newCacheFixture(t)
			f.load().save(runs)
			require.NotEmpty(t, f.hits(runs))
			change(f)
			assert.Empty(t, f.hits(runs))
		})
	}
}

func TestNothingIsCachedIfAProgramIsRebuiltDuringTheRun(t *testing.T) {
	f, runs := newCacheFixture(t), pretend("05", asPlanned).runs
	c := f.load()
	f.rebuild("hers")
	c.save(runs)
	assert.Empty(t, f.hits(runs))
	f.rebuild("ours")
	assert.Empty(t, f.hits(runs))
}

// inUsualEnvironment clears the variables that turn caching off.
func inUsualEnvironment(t *testing.T) {
	for _, name := range []string{"NOCACHE", "CI", "STRICT"} {
		t.Setenv(name, "")
	}
}

func TestNothingIsCachedInCIOrForAReadersCode(t *testing.T) {
	inUsualEnvironment(t)
	ours := &tester{afterStories: true, isOurs: true}
	assert.True(t, ours.mayCache())
	assert.False(t, (&tester{afterStories: true}).mayCache())
	for _, name := range []string{"NOCACHE", "CI", "STRICT"} {
		t.Run(name, func(t *testing.T) {
			t.Setenv(name, "true")
			assert.False(t, ours.mayCache())
		})
	}
}

func TestGoTestsAreCachedUnlessTheyFailOrCanStartAProcess(t *testing.T) {
	dir := t.TempDir()
	t.Chdir(dir)
	const test = "package p\n\nimport (\n%s\n\"testing\"\n)\n\nfunc Test(t *testing.T) { t.Log(%q); %s }\n"
	for file, text := range map[string]string{
		"go.mod":                         "module zeyrho\n\ngo 1.27\n",
		"helper/helper.go":               "package helper\n\nimport _ \"os/exec\"\n",
		"steps/01-map/plain/p_test.go":   fmt.Sprintf(test, "", dir, ""),
		"steps/01-map/fails/p_test.go":   fmt.Sprintf(test, "", dir, "t.Fail()"),
		"steps/01-map/process/p_test.go": fmt.Sprintf(test, `_ "zeyrho/helper"`, dir, ""),
	} {
		require.NoError(t, textfile.Write(file, text))
	}
	inUsualEnvironment(t)
	cachedPackages := func() int {
		run := pretend("01", asPlanned)
		run.root, run.withTests, run.afterStories, run.isOurs = dir, true, true, true
		require.NoError(t, run.runGoTests(t.Context(), progress.New(0)))
		require.Len(t, run.goTests, 1)
		assert.Equal(t, 2, run.goTests[0].Passed)
		assert.Len(t, run.failures, 1)
		return run.cachedPackages
	}
	assert.Equal(t, 0, cachedPackages())
	assert.Equal(t, 1, cachedPackages())

	cacheable, _ := (&tester{step: raceStep, root: dir, afterStories: true, isOurs: true}).splitCacheable(t.Context(), []string{dir + "/steps/01-map/plain"})
	assert.Empty(t, cacheable, "tests that look for races")

	t.Setenv("STRICT", "1")
	assert.Equal(t, 0, cachedPackages())
}
