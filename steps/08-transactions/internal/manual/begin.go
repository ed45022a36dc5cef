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

// The shell has two kinds of transaction. An ordinary one runs from "begin" to "commit". A manual one is a two-phase
// commit that the user prepares and commits by name. The two are always independent, even if the user types the
// manual one's commands after "begin". A user who doesn't know that could put the debit of a payment in one
// transaction and the credit in the other, and commit only one of them. So the code in this file lets both kinds be
// open at the same time only if the ordinary transaction writes nothing.

var errInsideBegin = errors.New(`this line would be a second transaction, which the one since "begin" can neither commit nor undo; ` +
	`to write in another group, type a plain put, or end this transaction first`)

// insideBegin reports whether the user has typed begin, and not yet commit or abort.
func (c *coordinator) insideBegin() bool { return c.session.Unfinished() != nil }

// sessionWrites reports whether the ordinary (begin ... commit) transaction has writes, or contains a shell command
// that failed and may have been a write.
func (c *coordinator) sessionWrites() bool {
	tx, isIntact := c.session.Store.(*txn.Tx)
	if !isIntact {
		return c.insideBegin() // a command in the transaction has failed, so assume that it was a write
	}
	t := tx.CommitRequest()
	return len(t.Put) > 0 || len(t.Delete) > 0
}

// begin starts an ordinary transaction. It also prints the unfinished manual transactions, to warn that a plain
// "commit" will not finish them.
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

// plainCommit commits the ordinary (begin ... commit) transaction. It refuses if both of these are true: the
// transaction has writes; and since "begin", the user has worked on a manual two-phase commit that is still undecided.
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

// end runs commit or abort for the ordinary transaction. Then it prints the manual transactions that were used
// since "begin", to warn that this commit or abort did not affect them.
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

// sorted returns the manual transactions, sorted by name.
func (c *coordinator) sorted() []*transaction {
	return slices.SortedFunc(maps.Values(c.byName), func(a, b *transaction) int { return cmp.Compare(a.name, b.name) })
}
