package partition

import (
	"context"

	"zeyrho/steps/01-map/kv"
)

// Scan implements kv.Store.
func (c *Client) Scan(ctx context.Context, r kv.Range) (kv.Page, error) {
	return c.groups.scan(r, func(i int, r kv.Range) (kv.Page, error) { return c.remotes[i].Scan(ctx, r) })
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
		if len(page.Items) > r.Max() {
			page.Items = page.Items[:r.Max()]
			page.More = true
		}
		if err != nil || page.More {
			return page, err
		}
	}
	return page, nil
}
