package real

import (
	"context"

	"zeyrho/harness/rig/history"
)

// Open returns the number of open connections.
func (p *Proxy) Open() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return len(p.links)
}

// Close ends the shell as a user would, by closing its input. It waits for the exit.
func (c *Client) Close(ctx context.Context) (Exit, error) {
	c.stdin.Close() // fails only if it is already closed
	return c.Wait(ctx)
}

// Get asks for the value of a key.
func (c *Client) Get(ctx context.Context, key string) (history.Answer, error) {
	return c.Do(ctx, history.Op{Kind: history.Get, Key: key})
}

// Put sets a key. cond is the version that the key must have: 0 means absent, and nil means any.
func (c *Client) Put(ctx context.Context, key, value string, cond *uint64) (history.Answer, error) {
	return c.Do(ctx, history.Op{Kind: history.Put, Key: key, Value: value, If: cond})
}

// Delete removes a key; cond is as for Put.
func (c *Client) Delete(ctx context.Context, key string, cond *uint64) (history.Answer, error) {
	return c.Do(ctx, history.Op{Kind: history.Delete, Key: key, If: cond})
}

// Scan asks for one page: at most limit keys that have the prefix and are greater than after. An
// empty after starts at the first key, and a limit of 0 leaves the size to the store.
func (c *Client) Scan(ctx context.Context, prefix, after string, limit int) (history.Answer, error) {
	return c.Do(ctx, history.Op{Kind: history.Scan, Key: prefix, After: after, Limit: limit})
}
