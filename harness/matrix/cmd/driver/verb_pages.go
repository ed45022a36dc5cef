package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"zeyrho/harness/matrix/driverout"
	"zeyrho/harness/rig/memdisk"
	"zeyrho/steps/01-map/kv"
	one "zeyrho/steps/01-map/store"
	two "zeyrho/steps/02-concurrency/store"
	three "zeyrho/steps/03-server/store"
	four "zeyrho/steps/04-journal/store"
)

// listableStore is the part of a step's store that is needed to fill it and list its keys.
type listableStore interface {
	Do(context.Context, kv.Command) (kv.Result, error)
	Scan(context.Context, kv.Range) (kv.Page, error)
}

// runPages measures how long it takes to list one page, in a small store and in a store with ten times
// as many keys. The two take turns, and each store's best time counts.
func runPages(c config, out io.Writer) (err error) {
	defer recoverViolation(&err)
	dir, err := os.MkdirTemp(c.dir, "pages-")
	if err != nil {
		return fmt.Errorf("driver pages: %w", err)
	}
	defer os.RemoveAll(dir)

	var stores [2]listableStore
	for i, keys := range []int{c.ops, 10 * c.ops} {
		if stores[i], err = openFilled(c.column, filepath.Join(dir, fmt.Sprint(i)), keys); err != nil {
			return fmt.Errorf("driver pages: %w", err)
		}
	}

	const page = 10 // so few that it takes no time to read them
	best := driverout.Pages{time.Hour, time.Hour}
	for range 10 {
		for i, s := range stores {
			began := time.Now()
			if p, err := s.Scan(context.Background(), kv.Range{Limit: page}); err != nil || len(p.Items) != page {
				return errors.Join(fmt.Errorf("driver pages: a page has %d keys", len(p.Items)), err)
			}
			best[i] = min(best[i], time.Since(began))
		}
	}
	return json.NewEncoder(out).Encode(best)
}

// openFilled opens a column's store by its own recipe, and writes that many keys. Only step 02 needs
// the file. The store stays open until the process ends.
func openFilled(column, file string, keys int) (s listableStore, err error) {
	switch column {
	case "01":
		s = one.Open()
	case "02":
		s, err = two.Open(two.Config{File: file, Size: 1<<20 + 64*int64(keys)})
	case "03":
		s = three.Open(three.Config{})
	case "04":
		s, err = four.Open(memdisk.New(), four.Config{SegmentSize: 16 << 10})
	default:
		s, err = openNodeState(column)
	}
	for i := 0; i < keys && err == nil; i++ {
		_, err = s.Do(context.Background(), kv.Put(fmt.Sprintf("key-%08d", i), nil))
	}
	return s, err
}
