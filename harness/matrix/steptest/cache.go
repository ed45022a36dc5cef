package steptest

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"zeyrho/harness/matrix/batch"
	"zeyrho/harness/matrix/result"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/util/plain"
	"zeyrho/harness/util/slicesx"
	"zeyrho/harness/util/textfile"
)

// This file caches the results of deterministic scenarios. Go caches those of the Go tests: see gotests.go.

// mayCache reports whether an earlier result may stand in for a run. Only our own code is known to be
// deterministic. A reader's may depend on an environment variable, a file or a race, which no cache key covers.
// Hosted CI services set CI, and .ci/run sets STRICT.
func (t *tester) mayCache() bool {
	isSet := func(name string) bool { return os.Getenv(name) != "" }
	return t.afterStories && t.isOurs && !slices.ContainsFunc([]string{"NOCACHE", "CI", "STRICT"}, isSet)
}

// cache holds one step's runs that had the expected result, of the cells whose seed repeats a run exactly. Such a
// run depends only on the programs and their settings.
type cache struct {
	file     string
	settings string
	programs []string

	Key  string               // the hash of the settings and the programs
	Runs map[string]cachedRun // by nameOf
}

// cachedRun is a batch.Run without its Job, which holds functions.
type cachedRun struct {
	Cell     result.Cell
	Findings []check.Finding
	Cited    []history.Op
}

// openCache opens the cache for this program, which has the scenarios and the checkers, and for the driver, which has the steps.
func (t *tester) openCache(driver string) (*cache, error) {
	return loadCache(cmdline.Output("step-"+t.step+".cache"), fmt.Sprint(t.flags.Full, " ", t.selfHash), driver)
}

// hashSelf returns the hash of this program. It must be called at the start: another run may soon replace the file.
func hashSelf() (string, error) {
	self, err := os.Executable()
	if err != nil {
		return "", err
	}
	return hashPrograms("", self)
}

// loadCache reads the results of those programs from file. It counts as empty if it is missing, is damaged, or
// has the results of other programs.
func loadCache(file, settings string, programs ...string) (*cache, error) {
	key, err := hashPrograms(settings, programs...)
	if err != nil {
		return nil, fmt.Errorf("open the result cache: %w", err)
	}
	c := &cache{file: file, settings: settings, programs: programs}
	text, err := os.ReadFile(file)
	if err != nil || json.Unmarshal(text, c) != nil || c.Key != key || c.Runs == nil {
		c.Key, c.Runs = key, map[string]cachedRun{}
	}
	return c, nil
}

// hashPrograms hashes the settings, the programs, and the environment variables of Go's runtime and of the harness.
func hashPrograms(settings string, programs ...string) (string, error) {
	sum := sha256.New()
	env := slicesx.Filter(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "GO") || strings.HasPrefix(v, "ZEYRHO_") })
	slices.Sort(env)
	fmt.Fprintf(sum, "%q %q\n", settings, env)
	for _, program := range programs {
		f, err := os.Open(program)
		if err != nil {
			return "", err
		}
		_, err = io.Copy(sum, f)
		f.Close()
		if err != nil {
			return "", err
		}
	}
	return fmt.Sprintf("%x", sum.Sum(nil)[:16]), nil
}

func nameOf(j batch.Job) string {
	return fmt.Sprintf("%s %s %s %d", j.Scenario, j.Cell.Column, j.Cell.World, j.Seed)
}

// lookup returns the cached run of j.
func (c *cache) lookup(j batch.Job) (batch.Run, bool) {
	r, ok := c.Runs[nameOf(j)]
	return batch.Run{Cell: r.Cell, Job: j, Findings: r.Findings, Cited: r.Cited, IsCached: true}, ok
}

// save adds those of runs that can be reused. It ignores errors: at worst, a scenario runs again.
func (c *cache) save(runs []batch.Run) {
	if key, _ := hashPrograms(c.settings, c.programs...); key != c.Key { // another command has rebuilt a program, so we cannot tell which version ran
		return
	}
	for _, r := range runs {
		if r.OK && r.Undecided == "" && r.Job.Cell.Repeats() {
			c.Runs[nameOf(r.Job)] = cachedRun{r.Cell, r.Findings, r.Cited}
		}
	}
	if text, err := json.Marshal(c); err == nil {
		_ = textfile.Write(c.file, string(text))
	}
}

// writeCached says which results come from a cache.
func (t *tester) writeCached() {
	var cached []string
	if n := slicesx.Count(t.runs, func(r batch.Run) bool { return r.IsCached }); n > 0 {
		cached = append(cached, fmt.Sprintf("%d of %d scenario runs", n, len(t.runs)))
	}
	if t.cachedPackages > 0 {
		cached = append(cached, "the Go tests of "+describe.Plural(t.cachedPackages, "package"))
	}
	if len(cached) > 0 {
		fmt.Fprintf(t.out, "  Cached: %s.\n  To run them again: make step-%s NOCACHE=1\n", plain.List(cached), strings.TrimPrefix(t.step, "0"))
	}
}
