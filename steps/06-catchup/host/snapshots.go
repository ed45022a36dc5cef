package host

import (
	"flag"
	"time"

	host05 "zeyrho/steps/05-replication/host"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/06-catchup/catchup"
	"zeyrho/steps/support/program"
)

// SnapshotFlags adds the flags that say when snapshots are made.
func SnapshotFlags(fs *flag.FlagSet, c *catchup.Config) {
	program.Positive(fs, &c.Every, "snapshot-every", 8<<20, "take a snapshot after this many `BYTES` of log, or after the size of the last snapshot if that is more")
	fs.Uint64Var(&c.Keep, "keep", 1000, "keep `N` entries that the snapshot covers, for followers that are a little behind")
}

// SnapshotStatus returns a function that adds snapshot details to the node's status. The details cover the snapshot on
// the disk, and any snapshots being sent or received. Transfers are tracked by watching the messages that h sends.
func SnapshotStatus(h *host05.Host, c *catchup.Catchup) func(host05.Status) {
	all := transfers{}
	h.OnSend(func(m node.Message) { all.record(m, c.Replica.Now) })
	return func(s host05.Status) { s["snapshot"] = describeSnapshots(c, all) }
}

func describeSnapshots(c *catchup.Catchup, all transfers) host05.Status {
	at, size := c.Saved()
	s := host05.Status{
		"index":     at.Index,
		"epoch":     at.Term.String(),
		"bytes":     size,
		"written":   c.Status.Written,
		"fetched":   c.Status.Fetched,
		"paused_ms": float64(c.Status.Paused.Microseconds()) / 1000,
		"took_ms":   c.Status.Took.Milliseconds(),
		"failed":    "",
	}
	if c.Status.Failed != nil {
		s["failed"] = c.Status.Failed.Error()
	}

	in := all[0]
	sameLeader := in.Term == c.Replica.Term // a new leader starts the snapshot transfer over
	if sameLeader && !c.Replica.Log.Has(in.At) {
		s["receiving"] = in.progress(c.Replica.Now)
		s["percent"] = 100 * float64(in.Offset) / float64(in.Size)
	}

	sending := []host05.Status{}
	for _, f := range c.Replication.Followers {
		out := all[f.ID]
		answers := c.Replica.Now-f.Contact() < 10*time.Second
		if out.Offset < out.Size && answers {
			one := out.progress(c.Replica.Now)
			one["to"] = f.ID.String()
			sending = append(sending, one)
		}
	}
	s["sending"] = sending
	return s
}

// transfer is the progress of a snapshot that is being sent or received. It is derived from the node's
// outgoing messages, because a sender keeps no record of its transfers.
type transfer struct {
	catchup.ChunkRequest
	began time.Duration
}

// progress describes how far t has got.
func (t transfer) progress(now time.Duration) host05.Status {
	return host05.Status{"of": t.At.String(), "bytes": t.Offset, "size": t.Size, "seconds": (now - t.began).Seconds()}
}

// transfers holds the snapshot transfers, by receiving node. The key 0 stands for this node.
type transfers map[node.ID]transfer

// record notes what an outgoing message reveals about a snapshot transfer.
func (all transfers) record(m node.Message, now time.Duration) {
	var receiver node.ID
	var w catchup.ChunkRequest
	switch body := m.Body.(type) {
	case catchup.ChunkRequest:
		w = body
	case catchup.Chunk:
		receiver = m.To
		w = body.ChunkRequest
		w.Offset += int64(len(body.Data))
	}
	if w.Size <= 0 {
		return
	}

	t := all[receiver]
	if t.At != w.At || w.Offset < t.Offset { // a new transfer has begun, or this one has started over
		t.began = now
	}
	t.ChunkRequest = w
	all[receiver] = t
}
