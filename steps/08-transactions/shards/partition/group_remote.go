package partition

import (
	"context"
	"errors"
	"fmt"
	"net/url"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/internal/envelope"
	"zeyrho/steps/08-transactions/internal/spans"
	"zeyrho/steps/08-transactions/mvcc"
	"zeyrho/steps/08-transactions/shards/rebalance"
	"zeyrho/steps/08-transactions/txn"
)

// errMoved is the error of a request that was routed by an outdated shard map. The request had no effect, and
// the client has since fetched a newer shard map. A transaction must start again, so the error wraps
// txn.ErrGone.
var errMoved = fmt.Errorf("a split point between groups has moved: %w", txn.ErrGone)

// groupRemote wraps the Remote of one group, and adds the group's name to every request. If a response shows
// that the client's shard map is out of date, it fetches a newer one.
type groupRemote struct {
	remote Remote
	client *Client
	view   *view
	group  rebalance.Group
	share  rebalance.Span // the group's key range, according to the client's copy of the shard map
}

// send calls the function request with a context that names the group. If the group answers that it does not own
// the keys, send refreshes the shard map.
func (a *groupRemote) send[T any](ctx context.Context, request func(context.Context) (T, error)) (T, error) {
	named, e := envelope.With(ctx, a.group.Name)
	answer, err := request(named)

	// Keep kv.ErrUnknown as it is: an earlier attempt might have been applied before the keys moved. Replacing the
	// error with errMoved would make the caller retry, and the write could be applied twice.
	if err != nil && e.Misdirected && !errors.Is(err, kv.ErrUnknown) {
		err = a.refresh(ctx, err)
	}
	return answer, withWaiting(ctx, err, e.Waiting)
}

// refresh fetches the shard map from this group, because a group always knows its own key range. If the client's
// shard map is now newer than the one that routed the request, refresh returns errMoved. Otherwise it returns its
// last argument, the error that prompted the refresh.
func (a *groupRemote) refresh(ctx context.Context, cause error) error {
	report, err := a.client.fetch(ctx, a.group, envelope.PathShardMap)
	if err != nil {
		return err
	}
	if err := a.client.adopt(report.ShardMap); err != nil {
		return err
	}

	if a.client.view() == a.view {
		return cause
	}
	return errMoved
}

func (a *groupRemote) Get(ctx context.Context, key string) (kv.Item, error) {
	return a.send(ctx, func(ctx context.Context) (kv.Item, error) { return a.remote.Get(ctx, key) })
}

func (a *groupRemote) Do(ctx context.Context, c kv.Command) (kv.Result, error) {
	return a.send(ctx, func(ctx context.Context) (kv.Result, error) { return a.remote.Do(ctx, c) })
}

func (a *groupRemote) Post(ctx context.Context, path string, what any) (kv.Version, error) {
	return a.send(ctx, func(ctx context.Context) (kv.Version, error) { return a.remote.Post(ctx, path, what) })
}

func (a *groupRemote) Scan(ctx context.Context, r kv.Range) (kv.Page, error) {
	return a.scan(ctx, r, a.remote.Scan)
}

// scan gets a page by calling the function ask. It checks that the group's actual key range agrees with the
// client's shard map, at least for the keys that the page covers. If every group's page passes this check, the
// pages fit together without a gap or an overlap.
func (a *groupRemote) scan(ctx context.Context, r kv.Range, ask func(context.Context, kv.Range) (kv.Page, error)) (kv.Page, error) {
	var header string
	page, err := a.send(ctx, func(ctx context.Context) (kv.Page, error) {
		page, err := ask(ctx, r)
		header = envelope.Of(ctx).Share
		return page, err
	})
	if err != nil || header == "" { // a server without a shard map sends no key range, so there is nothing to check
		return page, err
	}

	fields, _ := url.ParseQuery(header) // a malformed header is caught by the comparison below
	share := rebalance.Span{From: fields.Get("from"), To: fields.Get("to")}
	keys := spans.OfPage(r, page) // compare only within the keys that the page covers
	if keys.Clip(share.From, share.To) != keys.Clip(a.share.From, a.share.To) {
		return kv.Page{}, a.refresh(ctx, fmt.Errorf("group %q has %v, although the shard map gives it %v", a.group.Name, share, a.share))
	}
	return page, nil
}

func (a *groupRemote) ReadSnapshot() txn.ReadSnapshot {
	return groupReadSnapshot{a.remote.ReadSnapshot(), a}
}

// groupReadSnapshot is a read snapshot of one group, whose requests go through a groupRemote.
type groupReadSnapshot struct {
	txn.ReadSnapshot
	group *groupRemote
}

func (m groupReadSnapshot) Get(ctx context.Context, key string) (kv.Item, error) {
	return m.group.send(ctx, func(ctx context.Context) (kv.Item, error) { return m.ReadSnapshot.Get(ctx, key) })
}

func (m groupReadSnapshot) Scan(ctx context.Context, r kv.Range) (kv.Page, error) {
	return m.group.scan(ctx, r, m.ReadSnapshot.Scan)
}

func (m groupReadSnapshot) Commit(ctx context.Context, t mvcc.Txn) (kv.Version, error) {
	return m.group.send(ctx, func(ctx context.Context) (kv.Version, error) { return m.ReadSnapshot.Commit(ctx, t) })
}
