//go:build !js

package manual

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/internal/unsent"
	"zeyrho/steps/08-transactions/mvcc"
	"zeyrho/steps/08-transactions/twophase"
	"zeyrho/steps/support/shell"
)

// state is what the coordinator knows about a transaction's outcome. It may change from undecided to refused, and
// from either of those to unknown, committed or aborted, which are final.
type state int

const (
	undecided state = iota // every group that was asked has voted yes
	refused                // the primary returned an error for the commit but logged no outcome; a delayed duplicate of the commit could still succeed
	unknown                // the primary did not answer the commit, so the outcome is not known
	committed
	aborted
)

func (s state) isFinal() bool { return s != undecided && s != refused }

func (s state) String() string {
	switch s {
	case unknown:
		return "may have committed"
	case committed:
		return "has committed"
	case aborted:
		return "is aborted"
	}
	return "is undecided"
}

// transaction is what the coordinator remembers about one manual transaction.
type transaction struct {
	name    string
	id      string // the name plus a random suffix, because another shell may have used the same name
	primary string
	asked   map[string]*mvcc.Txn // the write sent in each prepare request, by group; includes groups that did not answer
	state   state

	usedSinceBegin bool // whether a prepare, commit or abort has named this transaction since the last "begin"
}

// sendPrepare asks a group to prepare its write and vote. A no vote, or an unknown outcome, aborts the transaction.
func (c *coordinator) sendPrepare(ctx context.Context, r request, out io.Writer) error {
	t := c.byName[r.name]
	if t == nil {
		t = &transaction{name: r.name, id: r.name + "-" + rand.Text()[:8], primary: r.primary, asked: map[string]*mvcc.Txn{}}
	}
	switch {
	case r.share == nil || r.primary == "":
		return shell.UsageError("prepare needs a put and a primary")
	case t.state.isFinal() || t.primary != r.primary:
		return fmt.Errorf("the name %s is taken: it %s, with primary %s; choose a new name", t.name, t.state, t.primary)
	case t.asked[r.group] != nil:
		return fmt.Errorf(`%s has voted on %s, and a group votes only once; to write two of its keys, abort %[2]s and use "begin"`, r.group, t.name)
	case t.state == refused:
		return errAskPrimary(t)
	}

	_, err := c.groups.PostPart(ctx, r.group, twophase.Request{ID: t.id, Do: twophase.Prepare, Primary: t.primary, Txn: r.share})
	conflict, votedNo := errors.AsType[*mvcc.Conflict](err)
	if err != nil && !votedNo && !errors.Is(err, kv.ErrUnknown) {
		return err // the prepare has had no effect, so the user may correct the line and retry
	}
	c.byName[t.name] = t
	t.asked[r.group] = r.share

	switch {
	case votedNo:
		t.state = aborted
		fmt.Fprintf(out, "no: %v, so %s is aborted\n", conflict, t.name)
	case err != nil:
		t.state = aborted
		return fmt.Errorf("%s has not voted, so %s is aborted: %v", r.group, t.name, err)
	default:
		fmt.Fprintf(out, "yes: %s has prepared %s, and is in doubt\n", r.group, t.name)
	}
	return nil
}

// sendCommit asks the transaction's primary group to commit, or tells another group that the primary has committed.
func (c *coordinator) sendCommit(ctx context.Context, r request, out io.Writer) error {
	t, err := c.find(r)
	switch {
	case err != nil:
		return err
	case r.group == t.primary:
		return c.commitAtPrimary(ctx, r, t, out)
	case !t.state.isFinal():
		return fmt.Errorf("%s is undecided: first commit it at its primary, %s", t.name, t.primary)
	case t.state != committed:
		return errFinal(t)
	case r.share != nil:
		return shell.UsageError(r.group + " has its put from the prepare")
	}
	return c.tell(ctx, r.group, t, twophase.Commit, out)
}

// commitAtPrimary sends the commit to the primary, whose answer decides the transaction.
func (c *coordinator) commitAtPrimary(ctx context.Context, r request, t *transaction, out io.Writer) error {
	if t.state.isFinal() {
		return errFinal(t)
	}
	if r.share == nil {
		return shell.UsageError("the primary has not prepared, so its commit needs a put")
	}
	if err := c.checkNoMissingKeys(r); err != nil {
		return err
	}

	_, err := c.groups.PostPart(ctx, t.primary, twophase.Request{ID: t.id, Do: twophase.Commit, Txn: r.share})
	conflict, votedNo := errors.AsType[*mvcc.Conflict](err)
	hadEnded := votedNo && len(conflict.Keys) == 0
	switch {
	case errors.Is(err, kv.ErrUnknown):
		t.state = unknown
		return err
	case hadEnded && t.state == refused:
		return errAskPrimary(t)
	case hadEnded:
		t.state = aborted
		fmt.Fprintf(out, "conflict: too late, %s was aborted\n", t.name)
	case votedNo:
		t.state = aborted
		fmt.Fprintf(out, "conflict: %v, so %s is aborted\n", conflict, t.name)
	case unsent.Is(err):
		return err // the commit was never sent, so no duplicate can arrive, and the state is unchanged
	case err != nil:
		t.state = refused
		return err
	default:
		t.state = committed
		fmt.Fprintf(out, "ok, %s has committed\n", t.name)
	}
	return nil
}

// sendAbort tells a group to abort the transaction. It returns an error if the transaction has or may have committed.
func (c *coordinator) sendAbort(ctx context.Context, r request, out io.Writer) error {
	t, err := c.find(r)
	switch {
	case err != nil:
		return err
	case r.share != nil:
		return shell.UsageError("abort takes no put")
	case t.state == committed || t.state == unknown:
		return errFinal(t)
	case t.state == refused && r.group != t.primary:
		return errAskPrimary(t)
	case t.state == refused:
		return c.abortAtPrimary(ctx, t, out)
	}
	t.state = aborted // no need to ask the primary: only this shell can commit the transaction, and it has not done so
	return c.tell(ctx, r.group, t, twophase.Abort, out)
}

// abortAtPrimary finds out the outcome of a transaction whose commit was refused. It sends the primary an
// abort, and whichever reaches the primary's log first wins: this abort, or a late duplicate of the commit.
func (c *coordinator) abortAtPrimary(ctx context.Context, t *transaction, out io.Writer) error {
	_, err := c.groups.PostPart(ctx, t.primary, twophase.Request{ID: t.id, Do: twophase.Abort})
	_, tooLate := errors.AsType[*mvcc.Conflict](err)
	switch {
	case tooLate:
		t.state = committed
		fmt.Fprintf(out, "conflict: too late, %s has committed\n", t.name)
	case err != nil:
		return err
	default:
		t.state = aborted
		fmt.Fprintf(out, "ok, %s knows that %s %s\n", t.primary, t.name, t.state)
	}
	return nil
}

// tell sends a group the outcome of t.
func (c *coordinator) tell(ctx context.Context, group string, t *transaction, outcome twophase.Action, out io.Writer) error {
	if _, err := c.groups.PostPart(ctx, group, twophase.Request{ID: t.id, Do: outcome}); err != nil {
		return err
	}
	fmt.Fprintf(out, "ok, %s knows that %s %s\n", group, t.name, t.state)
	return nil
}

// find returns the transaction that the commit or abort request r names.
func (c *coordinator) find(r request) (*transaction, error) {
	t := c.byName[r.name]
	switch {
	case r.primary != "":
		return nil, shell.UsageError("only a prepare names the primary")
	case t == nil:
		return nil, fmt.Errorf("no group has voted on %s: prepare it first, in this shell", r.name)
	case r.group != t.primary && t.asked[r.group] == nil:
		return nil, fmt.Errorf("%s has no part in %s", r.group, r.name)
	}
	return t, nil
}

func errAskPrimary(t *transaction) error {
	return fmt.Errorf("a delayed duplicate of the refused commit may still commit %s, or have done so; find out with: abort %[1]s at %s", t.name, t.primary)
}

func errFinal(t *transaction) error {
	return fmt.Errorf("%s %s, and you can't change that; a group that is in doubt will ask %s when somebody needs its key", t.name, t.state, t.primary)
}
