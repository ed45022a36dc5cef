//go:build !js

// Package byhand answers: how can a person be the coordinator of a two-phase commit?
//
// With three verbs for the shell. Each line sends one of the requests of package coordinator:
//
//	prepare T1 at b put zoe 110 primary a
//	commit T1 at a put alice 90              the commit point
//	commit T1 at b
//
// Groups believe a coordinator, so one that slips can split a transaction. The shell therefore
// remembers the answers, and refuses a line that a coordinator must not send. It never sends forget.
package byhand

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"reflect"
	"slices"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/01-map/shell"
	"zeyrho/steps/08-transactions/internal/unsent"
	"zeyrho/steps/08-transactions/mvcc"
	"zeyrho/steps/08-transactions/twophase"
	"zeyrho/steps/08-transactions/txn"
)

// Groups sends a part to the group with that name, as a partition.Client does.
type Groups interface {
	PostPart(ctx context.Context, group string, p twophase.Part) (kv.Version, error)
}

// state is what the coordinator knows about a transaction's outcome.
type state string

const (
	undecided state = "is undecided"
	committed state = "has committed"
	aborted   state = "is aborted"
	unknown   state = "may have committed" // the primary has not answered
)

// transaction is what the coordinator remembers under a name.
type transaction struct {
	id      string // the name with a random ending, because a group may know the name from another shell
	primary string
	asked   map[string]*mvcc.Txn // the groups that may have prepared, with their shares; while undecided, all have voted yes
	state   state
	refused bool // whether the primary has refused a commit without a vote, so that a late copy may still commit
}

type coordinator struct {
	desk       *txn.Desk // the shell's own transactions
	groups     Groups
	byName     map[string]*transaction
	unvoted    map[string][]string // for each name, the keys whose prepare has failed
	garbled    map[string]bool     // the names whose last prepare did not even name a key
	sinceBegin map[string]bool     // the names that were used inside desk's transaction
}

const (
	helpPrepare = `be a coordinator: ask GROUP to lock KEY and vote
NAME is any new name for the transaction. The primary is the group whose log
will decide; its keys must come before those of the others.
  prepare T1 at b put zoe 110 primary a
  commit T1 at a put alice 90              the commit point
  commit T1 at b
With "put zoe 110 if 7", the vote is yes only if zoe is at version 7.`

	helpEnd = "\nWith a NAME, send one request of a two-phase commit instead: see \"help prepare\"."
)

// Extend returns desk's verbs with the verb prepare, and with a commit and an abort that also take a name.
func Extend(desk *txn.Desk, groups Groups) []shell.Verb {
	c := &coordinator{
		desk:       desk,
		groups:     groups,
		byName:     map[string]*transaction{},
		unvoted:    map[string][]string{},
		garbled:    map[string]bool{},
		sinceBegin: map[string]bool{},
	}
	verbs := slices.Clone(desk.Verbs())
	for i, v := range verbs {
		switch v.Name {
		case "begin":
			verbs[i].Run = c.beginning(v.Run)
		case "commit":
			v.Run = c.ending(c.unlessHalf(v.Run))
			verbs[i] = withArguments(v, "[NAME at GROUP [put KEY VALUE]]", c.unlessWriting(c.commit))
		case "abort":
			v.Run = c.ending(v.Run)
			verbs[i] = withArguments(v, "[NAME at GROUP]", c.unlessWriting(c.abort))
		case "rollback":
			verbs[i].Run = c.ending(v.Run)
		}
	}
	prepare := c.notingKey(c.unlessWriting(c.prepare))
	return append(verbs, shell.Verb{Name: "prepare", Usage: "NAME at GROUP put KEY VALUE primary GROUP", Help: helpPrepare, Run: prepare})
}

// runner is what a verb does.
type runner = func(context.Context, []shell.Word, io.Writer) error

// withArguments returns a verb that is v if it has no arguments, and otherwise calls run.
func withArguments(v shell.Verb, usage string, run runner) shell.Verb {
	either := func(ctx context.Context, args []shell.Word, out io.Writer) error {
		if len(args) == 0 {
			return v.Run(ctx, args, out)
		}
		return run(ctx, args, out)
	}
	return shell.Verb{Name: v.Name, Usage: usage, Help: v.Help + helpEnd, Run: either}
}

func (c *coordinator) prepare(ctx context.Context, args []shell.Word, out io.Writer) error {
	r, err := parse(args)
	if err != nil {
		return err
	}
	if r.share == nil || r.primary == "" {
		return shell.UsageError("it needs a put and a primary")
	}
	t := c.byName[r.name]
	if t == nil {
		t = &transaction{id: r.name + "-" + rand.Text()[:8], primary: r.primary, asked: map[string]*mvcc.Txn{}, state: undecided}
	}
	if t.state != undecided || t.primary != r.primary {
		return fmt.Errorf("the name %s is taken: it %s, with primary %s; choose a new name", r.name, t.state, t.primary)
	}
	if t.asked[r.group] != nil {
		return fmt.Errorf(`%s has voted on %s, and a group votes only once; to write two of its keys, abort %[2]s and use "begin"`, r.group, r.name)
	}
	if t.refused {
		return t.abortFirst(r.name)
	}

	_, err = c.groups.PostPart(ctx, r.group, twophase.Part{ID: t.id, Do: twophase.Prepare, Primary: t.primary, Txn: r.share})
	conflict, votedNo := errors.AsType[*mvcc.Conflict](err)
	if err != nil && !votedNo && !errors.Is(err, kv.ErrUnknown) {
		return err // the group has not been asked, so the line can be corrected
	}
	c.byName[r.name] = t
	t.asked[r.group] = r.share

	switch {
	case votedNo:
		t.state = aborted
		fmt.Fprintf(out, "no: %v, so %s is aborted\n", conflict, r.name)
	case err != nil:
		t.state = aborted
		return fmt.Errorf("%s has not voted, so %s is aborted: %v", r.group, r.name, err)
	default:
		fmt.Fprintf(out, "yes: %s has prepared %s, and is in doubt\n", r.group, r.name)
	}
	return nil
}

// wasAskedFor reports whether r's group was asked to prepare r's share, by r or by an earlier line.
func (t *transaction) wasAskedFor(r request) bool {
	return reflect.DeepEqual(t.asked[r.group], r.share)
}

// notingKey returns a prepare that remembers the key of a line that fails, for whatever reason.
// Otherwise the transaction could commit without that key.
func (c *coordinator) notingKey(prepare runner) runner {
	return func(ctx context.Context, args []shell.Word, out io.Writer) error {
		err := prepare(ctx, args, out)

		r, _ := parse(args) // even a line with a mistake may name a key
		if r.share == nil {
			if len(args) > 0 {
				c.garbled[args[0].Text] = true
			}
			return err
		}
		delete(c.garbled, r.name) // this line is taken to be the correction
		keys := c.unvotedBut(r)
		if t := c.byName[r.name]; t == nil || !t.wasAskedFor(r) {
			keys = append(keys, r.key)
		}
		c.unvoted[r.name] = keys
		return err
	}
}

// unvotedBut returns the keys of r's transaction that no group has voted on, apart from r's own.
func (c *coordinator) unvotedBut(r request) []string {
	return slices.DeleteFunc(slices.Clone(c.unvoted[r.name]), func(key string) bool { return key == r.key })
}

func (c *coordinator) commit(ctx context.Context, args []shell.Word, out io.Writer) error {
	r, t, err := c.find(args)
	switch {
	case err != nil:
		return err
	case r.group == t.primary:
		return c.commitPrimary(ctx, r, t, out)
	case t.state == undecided:
		return fmt.Errorf("%s is undecided: first commit it at its primary, %s", r.name, t.primary)
	}
	return c.tell(ctx, r, t, committed, out)
}

func (c *coordinator) abort(ctx context.Context, args []shell.Word, out io.Writer) error {
	r, t, err := c.find(args)
	if err != nil {
		return err
	}
	if r.share != nil {
		return shell.UsageError("it takes no put")
	}
	if t.state == undecided && t.refused {
		return c.abortRefused(ctx, r, t, out)
	}
	if t.state == undecided {
		t.state = aborted // only this shell could commit it, and now it never will
	}
	return c.tell(ctx, r, t, aborted, out)
}

// abortRefused aborts a transaction whose commit the primary has refused. The primary must go first.
func (c *coordinator) abortRefused(ctx context.Context, r request, t *transaction, out io.Writer) error {
	if r.group != t.primary {
		return t.abortFirst(r.name)
	}

	_, err := c.groups.PostPart(ctx, r.group, twophase.Part{ID: t.id, Do: twophase.Abort})
	_, tooLate := errors.AsType[*mvcc.Conflict](err)
	switch {
	case tooLate:
		t.state = committed
		fmt.Fprintf(out, "conflict: too late, %s has committed\n", r.name)
	case err != nil:
		return err
	default:
		t.state = aborted
		fmt.Fprintf(out, "ok, %s knows that %s %s\n", r.group, r.name, aborted)
	}
	return nil
}

// abortFirst returns the error for a line that depends on the fate of a commit which was refused.
func (t *transaction) abortFirst(name string) error {
	return fmt.Errorf("a late copy of the refused commit may still commit %s, or have done so; find out with: abort %[1]s at %s", name, t.primary)
}

// find parses a request that ends a transaction, and returns that transaction too.
func (c *coordinator) find(args []shell.Word) (request, *transaction, error) {
	r, err := parse(args)
	t := c.byName[r.name]
	switch {
	case err != nil:
		return r, nil, err
	case r.primary != "":
		return r, nil, shell.UsageError("only a prepare names the primary")
	case t == nil:
		return r, nil, fmt.Errorf("no group has voted on %s: prepare it first, in this shell", r.name)
	case r.group != t.primary && t.asked[r.group] == nil:
		return r, nil, fmt.Errorf("%s has no part in %s", r.group, r.name)
	}
	return r, t, nil
}

// commitPrimary sends the request that decides.
func (c *coordinator) commitPrimary(ctx context.Context, r request, t *transaction, out io.Writer) error {
	if t.state != undecided {
		return t.settled(r.name)
	}
	if r.share == nil {
		return shell.UsageError("the primary has not prepared, so its commit needs a put")
	}
	if keys := c.unvotedBut(r); len(keys) > 0 {
		return fmt.Errorf("no group has voted on %q: prepare it at a group that has not voted yet, or abort %s", keys[0], r.name)
	}
	if c.garbled[r.name] {
		return fmt.Errorf("the last prepare of %s made no sense, so a key may be missing: correct that line, or abort %[1]s", r.name)
	}

	_, err := c.groups.PostPart(ctx, r.group, twophase.Part{ID: t.id, Do: twophase.Commit, Txn: r.share})
	conflict, votedNo := errors.AsType[*mvcc.Conflict](err)
	switch {
	case errors.Is(err, kv.ErrUnknown):
		t.state = unknown
		return err
	case votedNo && len(conflict.Keys) == 0 && t.refused:
		return t.abortFirst(r.name)
	case votedNo && len(conflict.Keys) == 0:
		t.state = aborted
		fmt.Fprintf(out, "conflict: too late, %s was aborted\n", r.name)
	case votedNo:
		t.state = aborted
		fmt.Fprintf(out, "conflict: %v, so %s is aborted\n", conflict, r.name)
	case unsent.Is(err):
		return err // it has no copies, so the transaction is as it was
	case err != nil:
		t.refused = true
		return err
	default:
		t.state = committed
		fmt.Fprintf(out, "ok, %s has committed\n", r.name)
	}
	return nil
}

// tell tells a group the outcome, if that really is the outcome.
func (c *coordinator) tell(ctx context.Context, r request, t *transaction, outcome state, out io.Writer) error {
	if t.state != outcome {
		return t.settled(r.name)
	}
	if r.share != nil {
		return shell.UsageError(r.group + " has its put from the prepare")
	}

	do := twophase.Commit
	if outcome == aborted {
		do = twophase.Abort
	}
	if _, err := c.groups.PostPart(ctx, r.group, twophase.Part{ID: t.id, Do: do}); err != nil {
		return err
	}
	fmt.Fprintf(out, "ok, %s knows that %s %s\n", r.group, r.name, outcome)
	return nil
}

// settled returns the error for a line that would change an outcome which is out of the coordinator's hands.
func (t *transaction) settled(name string) error {
	return fmt.Errorf("%s %s, and you can't change that; a group that is in doubt will ask %s when somebody needs its key", name, t.state, t.primary)
}
