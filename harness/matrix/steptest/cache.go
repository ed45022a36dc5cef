package steptest

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"zeyrho/harness/lab/debugprint/sink"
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

// maxCacheFiles is how many files the cache keeps: enough for every step, in our version and in several of the reader's.
const maxCacheFiles = 32

// mayCache reports whether an earlier result may stand in for a run. CI sets STRICT, and debug prints need a run.
func (t *tester) mayCache() bool {
	return t.afterStories && os.Getenv("NOCACHE") == "" && os.Getenv("STRICT") == "" && os.Getenv(sink.Variable) == ""
}

// cache holds the runs that had the expected result, of the cells whose seed repeats a run exactly. Such a
// run depends only on the programs and their settings, so the cache has a file for each combination of those.
type cache struct {
	dir      string
	settings string
	programs []string

	key  string               // the hash of the settings and the programs
	runs map[string]cachedRun // by nameOf

	isBypassed bool // whether this run neither reads nor adds results, but only evicts them after a failure
}

// cachedRun is a batch.Run without its Job, which holds functions.
type cachedRun struct {
	Cell     result.Cell
	Findings []check.Finding
	Cited    []history.Op
}

// openCache opens the cache for this program, which has the scenarios and the checkers, and for the driver, which has the steps.
func (t *tester) openCache(driver string) (*cache, error) {
	return loadCache(cmdline.Output("results"), fmt.Sprint(t.step, " ", t.flags.Full, " ", t.selfHash), driver)
}

// hashSelf returns the hash of this program. It must be called at the start: another run may soon replace the file.
func hashSelf() (string, error) {
	self, err := os.Executable()
	if err != nil {
		return "", err
	}
	return hashPrograms("", self)
}

// loadCache reads the results of those programs from dir. A missing or damaged file counts as empty.
func loadCache(dir, settings string, programs ...string) (c *cache, err error) {
	c = &cache{dir: dir, settings: settings, programs: programs}
	if c.key, err = hashPrograms(settings, programs...); err != nil {
		return nil, fmt.Errorf("open the result cache: %w", err)
	}
	text, err := os.ReadFile(c.file())
	if err != nil || json.Unmarshal(text, &c.runs) != nil || c.runs == nil {
		c.runs = map[string]cachedRun{}
	}
	return c, nil
}

func (c *cache) file() string { return filepath.Join(c.dir, c.key+".json") }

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
	r, ok := c.runs[nameOf(j)]
	return batch.Run{Cell: r.Cell, Job: j, Findings: r.Findings, Cited: r.Cited, IsCached: true}, ok
}

// save adds those of runs that can be reused, and evicts the least recently used files. It ignores errors: at
// worst, a scenario runs again.
func (c *cache) save(runs []batch.Run) {
	if key, _ := hashPrograms(c.settings, c.programs...); key != c.key { // another command has rebuilt a program, so we cannot tell which version ran
		return
	}
	for _, r := range runs {
		if r.OK && r.Undecided == "" && r.Job.Cell.Repeats() {
			c.runs[nameOf(r.Job)] = cachedRun{r.Cell, r.Findings, r.Cited}
		}
	}
	if text, err := json.Marshal(c.runs); err == nil && len(c.runs) > 0 {
		_ = textfile.Write(c.file(), string(text))
		c.evict()
	}
}

func (c *cache) evict() {
	entries, _ := os.ReadDir(c.dir)
	written := func(e os.DirEntry) time.Time {
		if info, err := e.Info(); err == nil {
			return info.ModTime()
		}
		return time.Time{}
	}
	slices.SortFunc(entries, func(a, b os.DirEntry) int { return written(b).Compare(written(a)) })
	for _, old := range entries[min(len(entries), maxCacheFiles):] {
		os.Remove(filepath.Join(c.dir, old.Name()))
	}
}

// updateCache saves the runs if the code is deterministic. Otherwise a pass says nothing about the next run.
func (t *tester) updateCache(mayVary bool) {
	findings := t.findings()
	switch {
	case t.cache == nil:
	case mayVary, len(findings) > 0 && t.isUnrepeatable(findings[0]):
		os.Remove(t.cache.file())
	case t.cache.isBypassed && len(findings) > 0: // a pass of what has just failed may be cached
		os.Remove(t.cache.file())
	case !t.cache.isBypassed:
		t.cache.save(t.runs)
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
