package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"zeyrho/harness/rig/memdisk"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/session"
	"zeyrho/steps/04-journal/durable"
	"zeyrho/steps/04-journal/queue"
)

// safeFirst starts writes of every kind. None may be answered, or become visible, until the end of
// a sync that began after it was written.
func safeFirst() {
	h, first := hold(patient)
	ctx := context.Background()
	answers := []<-chan error{
		first,
		h.put("second", 1),
		later(func() error {
			_, err := h.DoOnce(ctx, session.Identity{Session: h.session, Number: 1}, kv.Put("numbered", nil))
			return err
		}),
		later(func() error { _, err := h.OpenSession(ctx); return err }),
	}
	names := []string{"first", "second", "numbered", "session"}
	h.queued(3)
	h.requireUnanswered("The sync has not finished yet, so nothing is durable.", names, answers)
	h.pass <- struct{}{}
	const one = `Only that sync finishes. So "first" is durable. The others are not: they were written after it began.`
	h.requireUnanswered(one, names[1:], answers[1:])
	h.sync()
	h.requireUnanswered(one, names[1:], answers[1:])
	h.release()
	requireServed(answers...)
	h.requireDurable("first", "second", "numbered")
	h.close()
}

// allTold fails a sync that many writes are waiting for.
func allTold() {
	h, first := hold(patient)
	answers := h.crowd(context.Background(), 6)
	h.disk.Faults = []memdisk.Fault{{At: h.disk.Ops() + 1, Times: 1000, Kind: memdisk.FailedSync}}
	h.pass <- struct{}{}
	h.sync()
	h.disk.Faults = nil // a second sync would claim that all is well
	h.release()
	for _, a := range answers {
		err := answered(a)
		need(errors.Is(err, kv.ErrUnknown), "%d writes shared a sync, and the sync failed. So each of them may or may not have happened, and its client must be told so. One of them was told: %v", len(answers), err)
	}
	select {
	case <-h.Ended():
	case <-time.After(waitLimit):
		need(false, "a sync has failed, but the store does not report that it has stopped")
	}
	err := answered(h.put("after", 1))
	need(err != errDone && err != errSilent, "a sync has failed, so the store must stop serving. The client of the next write was told: %v", err)
	_, err = h.Get(context.Background(), "first")
	need(err != nil, "a sync has failed, but reads are still answered: they may show data that is not durable")
	requireServed(first)
}

// notServed has clients give up, both in the queue and while their write is under way.
func notServed() {
	h := newGatedStore(patient)
	ctx, giveUp := context.WithCancel(context.Background())
	defer giveUp()
	written := h.putAs(ctx, "written", 1)
	h.sync()
	gone := h.crowd(ctx, 5)
	giveUp()
	for i, a := range gone {
		err := answered(a)
		need(err != errDone && err != errSilent && !errors.Is(err, kv.ErrUnknown), "client %d gave up while its write was in the queue, so nothing has happened. It was told: %v", i+1, err)
	}
	err := answered(written)
	need(errors.Is(err, kv.ErrUnknown), "a client gave up while the disk synced its write, which may or may not have happened. It was told: %v", err)
	h.release()
	requireServed(h.put("last", 1))
	last := h.Stats().Last
	need(!h.has("crowd-0") && last == 4, "the journal has %d entries but should have 4: requests were applied although their clients had given up in the queue", last)
	h.close()
}

// refusedLate keeps a client waiting for longer than the queue allows.
func refusedLate() {
	const wait = 50 * time.Millisecond
	h, first := hold(durable.StoreConfig{Queue: queue.Config{Wait: wait}})
	late := h.put("late", 1)
	h.queued(1)
	time.Sleep(2 * wait)
	overloaded("the queue must refuse new requests while its oldest request is overdue. A client that arrived then", h.put("newcomer", 1))
	overloaded("a client whose write had been in the queue for too long", late) // the disk still hangs
	h.release()
	need(!h.has("late"), "a write was refused because it had waited too long, but was applied anyway")
	requireServed(first)
	h.close()
}

// refusedAtOnce fills the queue.
func refusedAtOnce() {
	const bound = 10 << 10
	h, first := hold(durable.StoreConfig{Queue: queue.Config{Bytes: bound, Wait: time.Minute}})
	let := []<-chan error{first}
	for i := range 9 { // each takes a little more room than its value
		let = append(let, h.put(fmt.Sprintf("large-%d", i), 1<<10))
	}
	h.queued(9)
	overloaded("a client whose write did not fit into the queue", h.put("too much", 1<<10))
	_, bytes := h.Queued()
	need(bytes <= bound, "there are %d bytes in a queue for %d", bytes, bound)
	h.release()
	requireServed(let...)
	h.close()
}

// sharedSync counts the syncs needed for writes that arrived while the disk was busy.
func sharedSync() {
	for _, c := range []struct{ batch, syncs int }{{1000, 1}, {10, 5}} {
		h, first := hold(durable.StoreConfig{Batch: c.batch, Queue: patient.Queue})
		before := h.Stats().Syncs
		crowd := h.crowd(context.Background(), 50)
		h.release()
		requireServed(append(crowd, first)...)
		n := h.Stats().Syncs - before
		need(n == 1+c.syncs, "50 writes arrived while the disk was syncing an earlier write. Together they took %d syncs; in batches of %d it should be %d", n, c.batch, 1+c.syncs)
		h.close()
	}
}

// servedAtTheEnd closes a store while writes are in its queue. It does so several times, because
// the order of events is a matter of chance.
func servedAtTheEnd() {
	for range 20 {
		h, first := hold(patient)
		crowd := h.crowd(context.Background(), 5)
		closed := later(h.Close)
		time.Sleep(time.Millisecond) // most likely long enough for Close to have begun
		h.release()
		requireServed(append(crowd, first, closed)...)
		h.requireDurable("first", "crowd-0", "crowd-4")
	}
}
