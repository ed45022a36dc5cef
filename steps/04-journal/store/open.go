// Package store wires up step 04. The map and the session table are built from a
// journal, and nothing is acknowledged until it is in that journal. The server and the
// client come from step 03.
package store

import (
	"time"

	"zeyrho/steps/04-journal/disk"
	"zeyrho/steps/04-journal/durable"
	"zeyrho/steps/04-journal/journal"
	"zeyrho/steps/04-journal/queue"
)

// Config configures a store. A zero field means the default.
type Config struct {
	Sessions    int           // how many sessions a new store remembers; default 10,000
	SyncEvery   time.Duration // longest delay from an acknowledgement to its sync; 0 means sync first; see durable.StoreConfig
	SegmentSize int64         // bytes per journal file; default 64 MiB
	Batch       int           // maximum number of requests that share a sync; default 1,000
	Queue       queue.Config  // limits on the write queue's size and on a write's wait; default 8 MiB and 1 s
}

// Open opens the store on d, or creates one. It returns once the whole journal has been
// applied.
func Open(d disk.Disk, c Config) (*durable.Store, error) {
	e, err := durable.OpenEngine(d, durable.Config{
		Sessions: c.Sessions,
		Lazy:     c.SyncEvery != 0,
		Journal:  journal.Config{SegmentSize: c.SegmentSize},
	})
	if err != nil {
		return nil, err
	}
	return durable.NewStore(e, durable.StoreConfig{SyncEvery: c.SyncEvery, Batch: c.Batch, Queue: c.Queue}), nil
}
