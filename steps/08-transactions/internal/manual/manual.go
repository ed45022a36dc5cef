//go:build !js

// Package manual lets a person be the coordinator of a two-phase commit.
//
// It adds three verbs to the shell. Each line sends one of the requests of package coordinator:
//
//	prepare T1 at b put zoe 110 primary a
//	commit T1 at a put alice 90              the commit point
//	commit T1 at b
//
// Groups trust a coordinator, so its mistakes can split a transaction. The shell therefore
// remembers the answers, and refuses a line that a coordinator must not send. It never sends forget.
package manual

import (
	"context"
	"fmt"
	"io"
	"reflect"
	"slices"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/twophase"
	"zeyrho/steps/08-transactions/txn"
	"zeyrho/steps/support/shell"
)

// Groups sends a request to the group with that name, as a partition.Client does.
type Groups interface {
	PostPart(ctx context.Context, group string, p twophase.Request) (kv.Version, error)
}

// coordinator is what the shell remembers of the lines so far.
type coordinator struct {
	groups  Groups
	byName  map[string]*transaction // the transactions that some group has been asked to prepare
	leftOut map[string]leftOut      // for each name, the keys whose prepare has failed

	session      *txn.ShellSession     // the shell's own transactions: see begin.go
	sessionVerbs map[string]shell.Verb // session's verbs, by name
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

// Extend returns session's verbs with the verb prepare, and with a commit and an abort that also take a name.
func Extend(session *txn.ShellSession, groups Groups) []shell.Verb {
	c := &coordinator{
		groups:       groups,
		byName:       map[string]*transaction{},
		leftOut:      map[string]leftOut{},
		session:      session,
		sessionVerbs: map[string]shell.Verb{},
	}
	verbs := session.Verbs()
	for i, v := range verbs {
		c.sessionVerbs[v.Name] = v
		switch v.Name {
		case "begin":
			verbs[i].Run = c.begin
		case "commit":
			verbs[i] = shell.Verb{Name: v.Name, Usage: "[NAME at GROUP [put KEY VALUE]]", Help: v.Help + helpEnd, Run: c.commit}
		case "abort":
			verbs[i] = shell.Verb{Name: v.Name, Usage: "[NAME at GROUP]", Help: v.Help + helpEnd, Run: c.abort}
		case "rollback":
			verbs[i].Run = c.plainAbort
		}
	}
	return append(verbs, shell.Verb{Name: "prepare", Usage: "NAME at GROUP put KEY VALUE primary GROUP", Help: helpPrepare, Run: c.prepare})
}

func (c *coordinator) prepare(ctx context.Context, args []shell.Word, out io.Writer) error {
	err := c.runNamed(ctx, c.sendPrepare, args, out)
	c.noteLeftOut(args)
	return err
}

func (c *coordinator) commit(ctx context.Context, args []shell.Word, out io.Writer) error {
	if len(args) == 0 {
		return c.plainCommit(ctx, args, out)
	}
	return c.runNamed(ctx, c.sendCommit, args, out)
}

func (c *coordinator) abort(ctx context.Context, args []shell.Word, out io.Writer) error {
	if len(args) == 0 {
		return c.plainAbort(ctx, args, out)
	}
	return c.runNamed(ctx, c.sendAbort, args, out)
}

// runNamed runs a line that names a transaction.
func (c *coordinator) runNamed(ctx context.Context, send func(context.Context, request, io.Writer) error, args []shell.Word, out io.Writer) error {
	if c.sessionWrites() {
		return errInsideBegin
	}

	r, err := parse(args)
	if err == nil {
		err = send(ctx, r, out)
	}
	if t := c.byName[r.name]; t != nil && c.insideBegin() {
		t.usedSinceBegin = true
	}
	return err
}

// leftOut is what a transaction lacks because a prepare has failed, perhaps through a typing mistake.
// If the transaction committed now, it would pay only one half of a payment.
type leftOut struct {
	keys       []string // the keys that no group has voted on
	unnamedKey bool     // whether the last prepare did not even name its key
}

// noteLeftOut is called after every prepare, whether or not it has succeeded.
func (c *coordinator) noteLeftOut(args []shell.Word) {
	if len(args) == 0 {
		return
	}
	name := args[0].Text
	r, _ := parse(args) // even a line with a mistake may name a key
	if r.share == nil {
		c.leftOut[name] = leftOut{keys: c.leftOut[name].keys, unnamedKey: true}
		return
	}

	keys := slices.DeleteFunc(c.leftOut[name].keys, func(key string) bool { return key == r.key })
	t := c.byName[name]
	wasAsked := t != nil && reflect.DeepEqual(t.asked[r.group], r.share) // by this line or an earlier one
	if !wasAsked {
		keys = append(keys, r.key)
	}
	c.leftOut[name] = leftOut{keys: keys} // this line is taken to correct one without a key
}

// checkNothingLeftOut returns an error if r, the primary's commit, would leave out a key.
func (c *coordinator) checkNothingLeftOut(r request) error {
	left := c.leftOut[r.name]
	for _, key := range left.keys {
		if key != r.key {
			return fmt.Errorf("no group has voted on %q: prepare it at a group that has not voted yet, or abort %s", key, r.name)
		}
	}
	if left.unnamedKey {
		return fmt.Errorf("the last prepare of %s was invalid, so a key may be missing: correct that line, or abort %[1]s", r.name)
	}
	return nil
}
