package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"golang.org/x/sync/errgroup"

	"zeyrho/harness/matrix/driverout"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/04-journal/disk"
	"zeyrho/steps/04-journal/store"
)

const (
	fillKeys    = 1000
	fillSegment = 1 << 20
)

// runFill writes to a thousand keys, -ops times in all, then reopens the store. Each key must then
// hold its last write.
func runFill(c config, out io.Writer) error {
	if c.dir == "" || fillKeys%c.clients != 0 || c.ops < fillKeys {
		return fmt.Errorf("driver fill: it needs a -dir, a number of -clients that divides %d, and at least that many -ops", fillKeys)
	}
	d, err := disk.OpenDir(c.dir)
	if err != nil {
		return fmt.Errorf("driver fill: %w", err)
	}
	s, err := store.Open(d, store.Config{SegmentSize: fillSegment})
	if err == nil {
		err = errors.Join(fill(s, c), s.Close())
	}
	if err == nil {
		s, err = store.Open(d, store.Config{SegmentSize: fillSegment})
	}
	if err != nil {
		return refusal(err)
	}
	f := driverout.Fill{Writes: c.ops, Keys: fillKeys, Entries: s.Found().Entries}
	for key := range fillKeys {
		it, err := s.Get(context.Background(), fillKey(key))
		last := (c.ops-1-key)/fillKeys*fillKeys + key
		if want := fillValue(last); err != nil || string(it.Value) != want {
			return violated("%s is %.40q after the store is reopened, but the last acknowledged value was %.40q (%v)", fillKey(key), it.Value, want, err)
		}
		f.Live += int64(len(it.Key) + len(it.Value))
	}
	return errors.Join(refusal(s.Close()), json.NewEncoder(out).Encode(f))
}

// fill gives each client keys of its own, so that it is clear which write came last.
func fill(s kv.Store, c config) error {
	var clients errgroup.Group
	for n := range c.clients {
		clients.Go(func() error {
			for i := n; i < c.ops; i += c.clients {
				if _, err := s.Do(context.Background(), kv.Put(fillKey(i%fillKeys), []byte(fillValue(i)))); err != nil {
					return err
				}
			}
			return nil
		})
	}
	return clients.Wait()
}

func fillKey(n int) string   { return fmt.Sprintf("key-%d", n) }
func fillValue(i int) string { return fmt.Sprintf("value %090d", i) }
