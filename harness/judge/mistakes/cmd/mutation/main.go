// Mutation runs mutation testing on the judge, for make mutation: every mutant that does harm must get a ✗.
//
// It chooses tests for each mutant (likely.go), asks the judge (judge.go), decides whether a red line
// counts (evaluator.go), and keeps the results (results.go), so that a run can be resumed.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"

	"zeyrho/harness/judge/course"
	"zeyrho/harness/judge/mistakes/mutant"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/rig/real"
)

var usage = `usage: make mutation [FLAGS='flags']

Makes every small mistake in stage 08, and asks the judge about each: harness try -stage 8.
A mutant must be found, or be listed with a reason in ` + mutant.Subject{}.ListFile() + `.

With -part NAME, it mutates the lines of solutions/from-scratch/NAME that stage 08 does not have.
The tests are the part's, and the list is harmless-NAME.txt. An unlisted mutant that passes
them also gets the stage's tests that suit its file. -part coordinator does the same for the lines
that our answer to that challenge adds, with the challenge's tests.

First each unlisted mutant gets single tests, the likeliest first. Those that are left, and the
listed ones, get all tests, one mutant at a time. A red line counts only if the original
passes that test. If a busy machine could explain the line, it must also come twice in a row.

The results are kept in .build/mutated/results.jsonl, or results-NAME.jsonl. The next run goes on
from there, unless the mutant or the judge has changed. The exit status is 1 if an unlisted mutant
is green, and 2 if one is undecided.

The files of a run are removed. To look at a mutant, write it out and judge its folder:

  make mutation FLAGS='-only txn.go -write ../mutants'
  make judge-8 MINE=../mutants/txn-…

`

// options holds the flags.
type options struct {
	subjects      []mutant.Subject
	only          *regexp.Regexp
	shard, shards int // this run takes every shards-th mutant

	parallel int
	again    bool

	list  bool
	write string
}

func main() { os.Exit(cmdline.Run("make", "mutation", run, os.Args[1:])) }

func parseFlags(args []string) (options, error) {
	o := options{subjects: []mutant.Subject{{}}, only: regexp.MustCompile(""), shard: 1, shards: 1}
	fs := cmdline.Flags("mutation", "")
	fs.Usage = func() {
		fmt.Fprint(fs.Output(), usage)
		fs.PrintDefaults()
	}
	fs.Func("part", "mutate the part `NAME` in place of stage 08: "+course.ListParts()+", the challenge coordinator, or all for one after another", func(name string) error {
		if name == "all" {
			o.subjects = mutant.Parts()
			return nil
		}
		o.subjects = []mutant.Subject{{Part: name}}
		if slices.Contains(mutant.Parts(), o.subjects[0]) {
			return nil
		}
		return course.CheckPart(name)
	})
	fs.Func("only", "take the mutants whose name matches this `regexp`; a name begins with its file", func(text string) (err error) {
		o.only, err = regexp.Compile(text)
		return err
	})
	fs.Func("shard", "take one share of them, such as `2/4`", func(text string) error {
		if _, err := fmt.Sscanf(text+"\n", "%d/%d\n", &o.shard, &o.shards); err != nil || o.shard < 1 || o.shard > o.shards {
			return errors.New("the second of four shares is 2/4")
		}
		return nil
	})
	fs.IntVar(&o.parallel, "j", 2*runtime.NumCPU(), "how many mutants get single tests side by side")
	fs.BoolVar(&o.again, "again", false, "trust no earlier result")
	fs.BoolVar(&o.list, "list", false, "judge nothing, and print the names")
	fs.StringVar(&o.write, "write", "", "judge nothing, and write a reader's folder for each mutant below this `folder`")
	if err := cmdline.Parse(fs, args); err != nil {
		return o, err
	}
	if o.parallel < 1 {
		return o, fmt.Errorf("-j %d: it takes at least one", o.parallel)
	}
	return o, nil
}

func run(ctx context.Context, args []string) (status int, err error) {
	o, err := parseFlags(args)
	if err != nil {
		return 0, err
	}
	root, err := real.Root(".")
	if err != nil {
		return 0, err
	}
	for _, subject := range o.subjects {
		if len(o.subjects) > 1 {
			fmt.Printf("\nThe part %s\n", subject)
		}
		next, err := o.mutate(ctx, root, subject)
		if err != nil {
			return 0, err
		}
		if status == cmdline.ExitOK || next == cmdline.ExitViolation {
			status = next
		}
	}
	return status, nil
}

// mutate does what the flags say with the mutants of one subject.
func (o options) mutate(ctx context.Context, root string, subject mutant.Subject) (status int, err error) {
	all, err := subject.Mutants(root)
	if err != nil {
		return 0, err
	}
	chosen := o.choose(all)
	switch {
	case len(chosen) == 0:
		return 0, errors.New("these flags leave no mutant; -list alone prints them all")
	case o.list:
		for _, m := range chosen {
			fmt.Println(m.Name)
		}
		return cmdline.ExitOK, nil
	case o.write != "":
		return cmdline.ExitOK, writeFolders(o.write, chosen)
	}
	return o.judgeMutants(ctx, root, subject, chosen)
}

// choose returns the mutants that the flags select.
func (o options) choose(all []mutant.Mutant) (chosen []mutant.Mutant) {
	for i, m := range all {
		if o.only.MatchString(m.Name) && i%o.shards == o.shard-1 {
			chosen = append(chosen, m)
		}
	}
	return chosen
}

// writeFolders writes each mutant into a folder of its own, and prints which it is.
func writeFolders(parent string, mutants []mutant.Mutant) error {
	for _, m := range mutants {
		dir := filepath.Join(parent, m.Folder())
		if err := m.Source.Write(dir); err != nil {
			return err
		}
		fmt.Printf("%s\t%s\n", dir, m.Name)
	}
	return nil
}

// judgeMutants asks the judge of the repository at root about the mutants, and prints what came of it.
func (o options) judgeMutants(ctx context.Context, root string, subject mutant.Subject, mutants []mutant.Mutant) (status int, err error) {
	listed, err := subject.Harmless()
	if err != nil {
		return 0, err
	}
	original, err := subject.Original(root)
	if err != nil {
		return 0, err
	}
	dir, release, err := real.Claim(cmdline.Output("mutated"))
	if err != nil {
		return 0, err
	}
	defer release()
	fmt.Fprintln(os.Stderr, "Building the judge…")
	j, err := buildJudge(ctx, root, dir, subject)
	if err != nil {
		return 0, err
	}
	saved, err := openResults(filepath.Join(filepath.Dir(dir), subject.FileName("results", ".jsonl")))
	if err != nil {
		return 0, err
	}
	defer saved.close()

	s := &runner{options: o, subject: subject, evaluator: &evaluator{build: j.build, original: original}, judge: j.sum, saved: saved, listed: listed, out: os.Stdout}
	return s.run(ctx, mutants)
}
