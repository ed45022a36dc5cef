//go:build !js

package manual

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"

	"zeyrho/steps/08-transactions/txn"
	"zeyrho/steps/support/shell"
)

// A transaction by hand is never part of the one between begin and commit. Somebody who thinks so may
// write one half of a payment in each, and commit only one of them. So the two may mix only if the
// shell's own transaction writes nothing.

var errInsideBegin = errors.New(`this line would be a second transaction, which the one since "begin" can neither commit nor undo; ` +
	`to write in another group, type a plain put, or end this transaction first`)

// insideBegin reports whether a begin is waiting for its commit or abort.
func (c *coordinator) insideBegin() bool { return c.session.Unfinished() != nil }

// sessionWrites reports whether the shell's own transaction writes, or may have been meant to.
func (c *coordinator) sessionWrites() bool {
	tx, isIntact := c.session.Store.(*txn.Tx)
	if !isIntact {
		return c.insideBegin() // the line that failed may have been a write
	}
	t := tx.CommitRequest()
	return len(t.Put) > 0 || len(t.Delete) > 0
}

// begin begins the shell's own transaction, and names the transactions by hand that its commit will not finish.
func (c *coordinator) begin(ctx context.Context, args []shell.Word, out io.Writer) error {
	if err := c.sessionVerbs["begin"].Run(ctx, args, out); err != nil {
		return err
	}
	for _, t := range c.sorted() {
		t.usedSinceBegin = false
		if !t.state.isFinal() {
			fmt.Fprintf(out, "note: %s, which you prepared by hand, is not part of this transaction\n", t.name)
		}
	}
	return nil
}

// plainCommit commits the shell's own transaction, unless that first prepared by hand and then wrote.
func (c *coordinator) plainCommit(ctx context.Context, args []shell.Word, out io.Writer) error {
	for _, t := range c.sorted() {
		if t.usedSinceBegin && !t.state.isFinal() && c.sessionWrites() {
			return fmt.Errorf("this transaction would commit without %s, which you prepared by hand; abort, and use only one of the two ways", t.name)
		}
	}
	return c.end(ctx, c.sessionVerbs["commit"], args, out)
}

func (c *coordinator) plainAbort(ctx context.Context, args []shell.Word, out io.Writer) error {
	return c.end(ctx, c.sessionVerbs["abort"], args, out)
}

// end runs the session's commit or abort, and names the transactions by hand that its answer does not cover.
func (c *coordinator) end(ctx context.Context, verb shell.Verb, args []shell.Word, out io.Writer) error {
	err := verb.Run(ctx, args, out)
	if c.insideBegin() {
		return err
	}
	for _, t := range c.sorted() {
		if t.usedSinceBegin {
			fmt.Fprintf(out, "note: %s was not part of this transaction, and %s\n", t.name, t.state)
		}
		t.usedSinceBegin = false
	}
	return err
}

// sorted returns the transactions by hand, in the order of their names.
func (c *coordinator) sorted() []*transaction {
	return slices.SortedFunc(maps.Values(c.byName), func(a, b *transaction) int { return cmp.Compare(a.name, b.name) })
}
