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
	Sessions int // how many sessions a new store remembers; default 10,000
	// SyncEvery is how long an acknowledged write may wait for its sync. With 0, every write is synced
	// before it is acknowledged. See durable.StoreConfig.
	SyncEvery   time.Duration
	SegmentSize int64        // bytes per journal file; default 64 MiB
	Batch       int          // maximum number of requests that share a sync; default 1,000
	Queue       queue.Config // limits on the bytes in the write queue, and on how long a write may wait there; default 8 MiB and 1 s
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
