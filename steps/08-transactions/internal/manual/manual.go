//go:build !js

// Package manual lets a person be the coordinator of a two-phase commit.
//
// It adds three commands to the shell. Each sends one of the requests that package coordinator would send:
//
//	prepare T1 at b put zoe 110 primary a
//	commit T1 at a put alice 90              the commit point
//	commit T1 at b
//
// Groups trust the coordinator, so a mistake by the user could commit only part of a transaction. To prevent that,
// the shell remembers the groups' answers, and refuses any request that a correct coordinator would not send.
// The shell never sends the protocol's clean-up request, "forget".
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

// Groups sends a two-phase commit request to a named group. A partition.Client implements it.
type Groups interface {
	PostPart(ctx context.Context, group string, p twophase.Request) (kv.Version, error)
}

// coordinator holds the state of the manual transactions in one shell.
type coordinator struct {
	groups      Groups
	byName      map[string]*transaction // the transactions that some group has been asked to prepare, by the name that the user gave them
	missingKeys map[string]missingKeys  // by transaction name, the keys whose prepare has failed

	session      *txn.ShellSession     // runs the ordinary begin ... commit transactions: see begin.go
	sessionVerbs map[string]shell.Verb // the ordinary begin, commit and abort commands, by name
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

// Extend returns the shell commands of the given session, plus "prepare". In the result, "commit" and "abort" also
// accept the name of a manual transaction: one that the user coordinates by hand.
func Extend(session *txn.ShellSession, groups Groups) []shell.Verb {
	c := &coordinator{
		groups:       groups,
		byName:       map[string]*transaction{},
		missingKeys:  map[string]missingKeys{},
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
	c.trackMissingKeys(args)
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

// runNamed parses the arguments of a prepare, commit or abort for a manual transaction, and passes them to send.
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

// missingKeys lists the keys of a transaction whose prepare command failed, perhaps because of a typing mistake.
// Committing without those keys could apply only one half of a payment.
type missingKeys struct {
	keys       []string // the keys that no group has voted on
	unnamedKey bool     // whether the last prepare was so malformed that its key could not be parsed
}

// trackMissingKeys updates the transaction's missingKeys after every prepare command, whether or not the command
// succeeded. If the prepare was sent to the group, its key is removed from the list. If it was never sent, its key
// is added.
func (c *coordinator) trackMissingKeys(args []shell.Word) {
	if len(args) == 0 {
		return
	}
	name := args[0].Text
	// Ignore the error. If the line is valid up to "put KEY VALUE", r has the key even when the rest is invalid.
	r, _ := parse(args)
	if r.share == nil {
		c.missingKeys[name] = missingKeys{keys: c.missingKeys[name].keys, unnamedKey: true}
		return
	}

	keys := slices.DeleteFunc(c.missingKeys[name].keys, func(key string) bool { return key == r.key })
	t := c.byName[name]
	wasAsked := t != nil && reflect.DeepEqual(t.asked[r.group], r.share) // whether this prepare was sent to the group, by the current shell command or an earlier one
	if !wasAsked {
		keys = append(keys, r.key)
	}
	// This also clears unnamedKey. If the previous prepare was malformed, we assume that this one is its correction.
	c.missingKeys[name] = missingKeys{keys: keys}
}

// checkNoMissingKeys checks r, a commit request for the primary group. It returns an error if an earlier prepare
// command for this transaction failed and left a key out. The commit would then apply only part of the transaction.
func (c *coordinator) checkNoMissingKeys(r request) error {
	left := c.missingKeys[r.name]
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
