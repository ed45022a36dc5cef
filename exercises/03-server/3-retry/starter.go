//go:build starter

package client

import "context"

// retry calls try until it returns nil or an error that is not an again.
//
// EXERCISE 3.3: this version is eager. It asks a thousand times without a pause.
func (c *Client) retry(ctx context.Context, try func(context.Context) error) (err error) {
	for range 1000 {
		if err = c.once(ctx, try); err == nil {
			return nil
		}
		if _, ok := err.(again); !ok {
			return err
		}
	}
	return err
}
