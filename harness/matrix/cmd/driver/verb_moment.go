//go:build !early && !simulated

package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"

	"zeyrho/harness/matrix/driverout"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/client"
	"zeyrho/steps/08-transactions/txn"
)

// runMoment lists the keys of a cluster of step 08 from one read snapshot, a key per page.
// Meanwhile a writer puts a mebibyte into each key in turn, -ops times in all. The reader is quick
// until it has seen one whole list. After that it is so slow that more is written than the store
// can keep.
func runMoment(c config, out io.Writer) error {
	const keys = 8
	var got driverout.Moment
	s, err := dialTxn(c.connect, client.Config{})
	if err != nil {
		return fmt.Errorf("driver moment: -connect: %w", err)
	}
	ctx, written, value := context.Background(), 0, bytes.Repeat([]byte(" "), 1<<20)
	write := func(n int) (err error) {
		for ; n > 0 && err == nil; n-- {
			copy(value, fmt.Sprintf("%08d", written))
			_, err = s.Do(ctx, kv.Put(fmt.Sprint("k", written%keys), value))
			written++
			_, err2 := s.ReadSnapshot().Get(ctx, "-") // somebody begins a transaction and is never heard from again
			err = errors.Join(err, err2)
		}
		return err
	}
	err = write(keys)
	for pace := 1; err == nil && written < c.ops; {
		x, r, seen := txn.Begin(s, txn.Serializable), kv.Range{Limit: 1}, []int{}
		for err == nil && len(seen) < keys {
			others := make(chan error)
			go func() { others <- write(pace) }()
			p, err1 := x.Scan(ctx, r)
			if err = errors.Join(<-others, err1); err != nil {
				break
			}
			if len(p.Items) != 1 {
				return violated("a page of one key has %d", len(p.Items))
			}
			r.After = p.Items[0].Key
			n, _ := strconv.Atoi(string(p.Items[0].Value[:8]))
			seen = append(seen, n)
		}
		switch {
		case errors.Is(err, txn.ErrGone):
			got.Gone, err = got.Gone+1, nil
		case err == nil && slices.Max(seen)-slices.Min(seen) != keys-1:
			return violated("somebody writes to %d keys in turn, but a list from one read snapshot shows the writes %v", keys, seen)
		case err == nil:
			got.Whole, pace = got.Whole+1, 5
		}
	}
	return errors.Join(err, json.NewEncoder(out).Encode(got))
}
