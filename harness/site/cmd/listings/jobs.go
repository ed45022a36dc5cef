package main

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"time"

	"zeyrho/harness/judge/program/syncprobe"
	"zeyrho/harness/util/progress"
)

// This file decides which blocks are checked. newJob picks the pages that are run, and leavesOut drops
// what would take too long or cannot run here.

// depth says how much of a page is checked.
type depth int

const (
	quotesDepth depth = iota // only what needs no program to run: quoted code, plain blocks and links
	usualDepth               // also outputs, replays and pictures
	fullDepth                // also the blocks in which the harness runs something
)

// A job is a page, or the pages that share a reader's program.
type job struct {
	paths   []string
	isRun   bool // the blocks that need a run are checked too. Commands build on each other, so it is all or none
	runs    int  // how many of those are quick enough
	replays bool // a reader types one of them
}

// plan sorts the pages into jobs.
func (c *checker) plan(paths []string) (jobs []job) {
	for _, path := range paths {
		together := replayedWith(path)
		if !slices.ContainsFunc(jobs, func(j job) bool { return j.paths[0] == together[0] }) {
			jobs = append(jobs, c.newJob(together))
		}
	}
	return jobs
}

func (c *checker) newJob(paths []string) job {
	j := job{paths: paths}
	for _, path := range paths {
		p, err := parsePage(path, strings.Join(linesOf(c.root, path), "\n"))
		if err != nil {
			continue // checkPage reports it
		}
		j.isRun = j.isRun || c.change == nil || c.change.concerns(p)
		for _, b := range slices.Concat(p.blocks, p.drawings()) {
			if b.needsARun() && !c.takesTooLong(b) {
				j.runs++
				j.replays = j.replays || b.isTyped()
			}
		}
	}
	if !j.isRun || c.depth == quotesDepth {
		return job{paths: paths}
	}
	return j
}

// runJobs checks pages, and shows its progress through those on which something has to run.
func (c *checker) runJobs(ctx context.Context, jobs []job) (err error) {
	var slow []job
	for _, j := range jobs {
		if j.runs > 0 {
			slow = append(slow, j)
		} else {
			err = errors.Join(err, c.checkPages(ctx, j))
		}
	}

	bar := progress.New(len(slow))
	defer bar.Clear()
	defer bar.Narrate(c.out)()
	for i, j := range slow {
		if ctx.Err() != nil {
			break
		}
		bar.Show(i, j.paths[0])
		start := time.Now()
		err = errors.Join(err, c.checkPages(ctx, j))
		bar.Above(c.out, fmt.Sprintf("%2d of %d  %3.0f s  %s", i+1, len(slow), time.Since(start).Seconds(), j.paths[0]))
	}
	return errors.Join(err, ctx.Err())
}

// long matches commands that make the harness run something.
var long = regexp.MustCompile(`\./harness (run|shrink|search|mutants) |make (judge|sim)-[4-8a-z]`)

func (c *checker) takesTooLong(b block) bool {
	isRun := b.is("run") || b.is("try")
	return isRun && c.depth < fullDepth && long.MatchString(b.directive.arg+strings.Join(b.body, "\n"))
}

// leavesOut returns the reason for skipping a block, or "" if it is checked.
func (c *checker) leavesOut(p *page, b block) string {
	if !b.is("run") && !b.is("try") {
		return ""
	}
	if c.takesTooLong(b) {
		return "the harness runs something in them, which takes minutes; with FULL=1 they are checked too"
	}
	if b.is("try") && strings.Contains(strings.Join(b.body, "\n"), "on-the-disk") {
		if best, _ := syncprobe.In(c.bin); best == syncprobe.Blind {
			return "this machine cannot tell whether a file was synced"
		}
	}
	if b.is("try") && !strings.Contains(strings.Join(b.body, "\n"), "curl ") {
		return "" // later pieces need the files that it copies
	}
	// Skip the whole page, because one command builds on another.
	if _, err := exec.LookPath("curl"); err != nil && strings.Contains(strings.Join(p.lines, "\n"), "curl ") {
		return "their page uses curl, which is not here"
	}
	return ""
}
