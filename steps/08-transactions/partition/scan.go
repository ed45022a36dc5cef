package partition

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/txn"
)

// scanTries is how often a scan across a border starts again before it gives up.
const scanTries = 100

// Scan implements kv.Store. A page shows one state of the store. The groups share no moment, so a
// page across a border is read in a transaction. Several pages show one state only if the caller
// reads them in a transaction of its own.
func (c *Client) Scan(ctx context.Context, r kv.Range) (kv.Page, error) {
	return following(c, func(v *view) (kv.Page, error) {
		if v.groups.crossedBy(r) {
			return c.scanAcross(ctx, r)
		}
		return v.groups.scan(r, func(i int, r kv.Range) (kv.Page, error) { return v.remotes[i].Scan(ctx, r) })
	})
}

// scanAcross reads a page in a transaction.
func (c *Client) scanAcross(ctx context.Context, r kv.Range) (kv.Page, error) {
	var page kv.Page
	tries := 0
	_, err := txn.Run(ctx, c, txn.Serializable, func(tx kv.Store) (err error) {
		if tries++; tries > scanTries {
			return fmt.Errorf("%w: the keys changed during each of %d tries to see all groups at once; ask for fewer keys, or for those of one group", kv.ErrOverloaded, scanTries)
		}
		page, err = tx.Scan(ctx, asText(r))
		return err
	})
	if errors.Is(err, kv.ErrUnknown) { // %v, because a scan leaves no outcome in doubt
		return kv.Page{}, fmt.Errorf("scan %q: its page could not be confirmed: %v", r.Prefix, err)
	}
	if err != nil {
		return kv.Page{}, err
	}

	beyond := slices.IndexFunc(page.Items, func(it kv.Item) bool { return !strings.HasPrefix(it.Key, r.Prefix) })
	if beyond >= 0 {
		page = kv.Page{Items: page.Items[:beyond]}
	}
	return page, nil
}

// crossedBy reports whether more than one group can have keys in r.
func (all Groups) crossedBy(r kv.Range) bool {
	first := all.of(max(r.Prefix, r.After))
	return first+1 < len(all) && all.overlaps(first+1, r)
}

// asText returns a range that a transaction accepts, and that begins with the same keys as r. If
// the prefix of r is not UTF-8, other keys may follow them.
func asText(r kv.Range) kv.Range {
	if text, rest := cutText(r.Prefix); rest != "" {
		r.Prefix, r.After = text, max(r.After, r.Prefix)
	}
	text, rest := cutText(r.After)
	if rest == "" {
		return r
	}

	// No key lies between r.After and the greatest text before it.
	last := utf8.MaxRune
	for !utf8.ValidRune(last) || string(last) > rest {
		last--
	}
	r.After = text + string(last) + strings.Repeat(string(utf8.MaxRune), kv.MaxKey/utf8.UTFMax)
	return r
}

// cutText cuts s before its first byte that is not UTF-8.
func cutText(s string) (text, rest string) {
	for i, c := range s {
		if !strings.HasPrefix(s[i:], string(c)) {
			return s[:i], s[i:]
		}
	}
	return s, ""
}

// scan asks the groups that r crosses, one at a time, until it knows whether there is more than a
// page.
func (all Groups) scan(r kv.Range, ask func(group int, r kv.Range) (kv.Page, error)) (kv.Page, error) {
	var page kv.Page
	for i := range all {
		if !all.overlaps(i, r) {
			continue
		}

		// Even if the page is full, one more key shows that there is more.
		missing := max(1, r.Max()-len(page.Items))
		share, err := ask(i, kv.Range{Prefix: r.Prefix, After: r.After, Limit: missing})

		page.Items = append(page.Items, share.Items...)
		page.More = share.More
		if n := fitting(page.Items, r); n < len(page.Items) {
			page.Items = page.Items[:n]
			page.More = true
		}
		if err != nil || page.More {
			return page, err
		}
	}
	return page, nil
}

// fitting returns how many of items fit on a page of r.
func fitting(items []kv.Item, r kv.Range) int {
	size := 0
	for n, it := range items {
		if n == r.Max() || size >= kv.MaxPage {
			return n
		}
		size += len(it.Value)
	}
	return len(items)
}
