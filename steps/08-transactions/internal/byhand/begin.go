//go:build !js

package byhand

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"

	"zeyrho/steps/01-map/shell"
	"zeyrho/steps/08-transactions/txn"
)

// A transaction by hand is never part of the one between begin and commit. Somebody who thinks so may
// write one half of a payment in each, and commit only one of them. So the two may mix only if the
// shell's own transaction writes nothing.

var errInsideBegin = errors.New(`this line would be a second transaction, which the one since "begin" can neither commit nor undo; ` +
	`to write in another group, type a plain put, or end this transaction first`)

// inside reports whether a begin is waiting for its commit or abort.
func (c *coordinator) inside() bool { return c.desk.Unfinished() != nil }

// writes reports whether the shell's own transaction writes, or may have been meant to.
func (c *coordinator) writes() bool {
	tx, isIntact := c.desk.Store.(*txn.Tx)
	if !isIntact {
		return c.inside() // the line that has spoilt it may have been a write
	}
	t := tx.Conditions()
	return len(t.Put) > 0 || len(t.Delete) > 0
}

// unlessWriting returns a verb by hand that is refused inside a transaction that writes.
func (c *coordinator) unlessWriting(run runner) runner {
	return func(ctx context.Context, args []shell.Word, out io.Writer) error {
		if c.writes() {
			return errInsideBegin
		}
		err := run(ctx, args, out)

		r, _ := parse(args) // run has reported any mistake
		if c.inside() && c.byName[r.name] != nil {
			c.sinceBegin[r.name] = true
		}
		return err
	}
}

// unlessHalf returns a plain commit that covers the other order: first a prepare, and then a write.
func (c *coordinator) unlessHalf(commit runner) runner {
	return func(ctx context.Context, args []shell.Word, out io.Writer) error {
		for _, name := range slices.Sorted(maps.Keys(c.sinceBegin)) {
			if c.byName[name].state == undecided && c.writes() {
				return fmt.Errorf("this transaction would commit without %s, which you prepared by hand; abort, and use only one of the two ways", name)
			}
		}
		return commit(ctx, args, out)
	}
}

// beginning returns a begin that also names the transactions by hand which its commit will not finish.
func (c *coordinator) beginning(begin runner) runner {
	return func(ctx context.Context, args []shell.Word, out io.Writer) error {
		if err := begin(ctx, args, out); err != nil {
			return err
		}
		clear(c.sinceBegin)
		for _, name := range slices.Sorted(maps.Keys(c.byName)) {
			if c.byName[name].state == undecided {
				fmt.Fprintf(out, "note: %s, which you prepared by hand, is not part of this transaction\n", name)
			}
		}
		return nil
	}
}

// ending returns a plain commit or abort that also names the transactions by hand which its answer does not cover.
func (c *coordinator) ending(end runner) runner {
	return func(ctx context.Context, args []shell.Word, out io.Writer) error {
		err := end(ctx, args, out)
		if c.inside() {
			return err
		}
		for _, name := range slices.Sorted(maps.Keys(c.sinceBegin)) {
			fmt.Fprintf(out, "note: %s was not part of this transaction, and %s\n", name, c.byName[name].state)
		}
		clear(c.sinceBegin)
		return err
	}
}
