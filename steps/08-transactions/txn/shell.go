//go:build !js

package txn

import (
	"context"
	"errors"
	"fmt"
	"io"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/01-map/shell"
)

// Desk receives the commands of a shell and passes them to a store or, between begin and commit, to
// a transaction on that store.
type Desk struct {
	kv.Store      // where commands go now: outside or tx
	Several  bool // whether the store is several groups, which share no moment
	outside  kv.Store
	txns     Store
	tx       *Tx // nil outside a transaction
}

// NewDesk returns a desk for one store, reached through s for plain commands and through txns for
// transactions.
func NewDesk(s kv.Store, txns Store) Desk { return Desk{Store: s, outside: s, txns: txns} }

const helpBegin = `make what follows happen together, or not at all
Until commit you see the store as it is now, whatever others do, and they see
none of your writes. At commit, everything you saw must be unchanged; with
"begin snapshot", only the keys you write. Otherwise commit says so, and nothing
has happened. If you create a key, everything you saw counts, even with
"snapshot".`

// Verbs returns the shell's verbs for transactions.
func (d *Desk) Verbs() []shell.Verb {
	return []shell.Verb{
		{Name: "begin", Usage: "[snapshot | serializable]", Help: helpBegin, Run: d.begin},
		{Name: "commit", Help: "make everything since begin happen at once", Run: d.commit},
		{Name: "abort", Help: "forget everything since begin", Run: d.abort},
	}
}

func (d *Desk) begin(ctx context.Context, args []shell.Word, out io.Writer) error {
	level := Serializable
	switch {
	case d.tx != nil && d.tx.ended == nil:
		return errors.New("there is a transaction already: commit or abort it first")
	case len(args) == 1 && args[0].Text == "snapshot":
		level = Snapshot
	case len(args) > 1, len(args) == 1 && args[0].Text != "serializable":
		return shell.UsageError("there is no such level")
	}
	x := Begin(d.txns, level)
	seen := "each group as it is when you first look there"
	if !d.Several {
		if _, err := x.moment.Get(ctx, "-"); err != nil { // any key will do
			return err
		}
		seen = fmt.Sprint("the store as of version ", x.moment.Version())
	}
	d.tx, d.Store = x, x
	fmt.Fprintf(out, "ok, you see %s\n", seen)
	return nil
}

// check returns an error unless there is a transaction to end and args is empty.
func (d *Desk) check(args []shell.Word) error {
	switch {
	case len(args) > 0:
		return shell.UsageError("it takes no arguments")
	case d.tx == nil:
		return errors.New("there is no transaction: begin one")
	}
	return nil
}

func (d *Desk) end() { d.tx, d.Store = nil, d.outside }

func (d *Desk) commit(ctx context.Context, args []shell.Word, out io.Writer) error {
	if err := d.check(args); err != nil {
		return err
	}
	v, err := d.tx.Commit(ctx)
	if d.tx.ended == nil {
		return fmt.Errorf("%w; nothing has happened yet: commit again, or abort", err)
	}
	d.end()
	if conflict, ok := errors.AsType[*Conflict](err); ok {
		fmt.Fprintf(out, "conflict: %v; nothing has happened\n", conflict)
		return nil
	}
	if err == nil {
		fmt.Fprintf(out, "ok, version %d\n", v)
	}
	return err
}

func (d *Desk) abort(_ context.Context, args []shell.Word, out io.Writer) error {
	err := d.check(args)
	if err == nil {
		d.end()
		fmt.Fprintln(out, "ok, nothing has happened")
	}
	return err
}
