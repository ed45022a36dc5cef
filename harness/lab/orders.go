package lab

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"io"
	"strconv"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/support/shell"
)

const (
	defaultOrders = 200
	maxOrders     = 100_000
)

// orderKeys holds the ways to make a key from an order's number, by the word that follows "load".
var orderKeys = map[string]func(number int) string{"rising": risingKey, "hashed": hashedKey}

func risingKey(number int) string { return fmt.Sprintf("order-%06d", number) }

// hashedKey puts a letter before the rising key. The letter is a hash of that key.
func hashedKey(number int) string {
	key := risingKey(number)
	sum := sha256.Sum256([]byte(key))
	letter := 'a' + binary.BigEndian.Uint32(sum[:])%26
	return fmt.Sprintf("%c-%s", letter, key)
}

// writeOrders writes new keys, one after another. Their numbers go on from the previous call.
func (l *load) writeOrders(ctx context.Context, key func(int) string, args []shell.Word, out io.Writer) error {
	count := defaultOrders
	if len(args) > 0 {
		count, _ = strconv.Atoi(args[0].Text) // after an error it is out of range
	}
	if len(args) > 1 || count < 1 || count > maxOrders {
		return shell.UsageError(fmt.Sprintf("only a number from 1 to %d may follow rising or hashed", maxOrders))
	}
	c, err := l.dial()
	if err != nil {
		return err
	}
	defer c.Close()

	first := l.orders + 1
	for i := range count {
		next := key(first + i)
		if _, err := c.Do(ctx, kv.Put(next, []byte("paid"))); err != nil {
			return fmt.Errorf("%s, after %d of %d keys: %w", next, i, count, err)
		}
		l.orders++
	}
	fmt.Fprintf(out, "ok, wrote %s to %s\n", key(first), key(l.orders))
	return nil
}
