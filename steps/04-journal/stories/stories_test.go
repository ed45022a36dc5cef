// The story tests of step 04, in the order of its page. Each is a short run that goes wrong for a
// client if one of the step's rules is removed. make trace-4 prints them move by move.
package stories_test

import (
	"context"
	"testing"
	"time"

	"zeyrho/harness/lab/cast"
	"zeyrho/harness/lab/cast/slowdisk"
	"zeyrho/harness/lab/story"
	"zeyrho/steps/04-journal/queue"
)

func TestOneSeat(t *testing.T) {
	cast.Play(t, story.About{
		Title:    "Alice books a seat",
		Rule:     "A command is persisted, applied in log order, and answered.",
		Function: "durable.Engine.Commit",
		Read:     "docs/inside/04-journal.md#commit",
		Without:  "harness/zoo/without/04/one-seat.diff",
	}, func(c *cast.Cast) {
		c.Say("A new store begins its log with its settings.")
		s := start(c)
		s.book("Alice", "seat")
		c.Expect("Alice", "ok, version 2")
		s.book("Bob", "seat")
		c.Expect("Bob", "conflict")
	})
}

func TestRestart(t *testing.T) {
	cast.Play(t, story.About{
		Title:    "The process is killed",
		Rule:     "A restart applies every entry of the log again, at the same index.",
		Function: "durable.Engine.replay",
		Read:     "docs/inside/04-journal.md#replay",
		Without:  "harness/zoo/without/04/restart.diff",
	}, func(c *cast.Cast) {
		s := start(c)
		s.book("Alice", "seat")
		s.dump()
		s.restart("kill -9", s.disk.Killed)
		s.get("Alice", "seat")
		c.Expect("Alice", `"Alice", version 2`)
	})
}

func TestPowerFailure(t *testing.T) {
	cast.Play(t, story.About{
		Title:    "The power fails",
		Rule:     "A write is synced before it is acknowledged.",
		Function: "durable.Engine.Commit",
		Read:     "docs/inside/04-journal.md#sync",
		Without:  "harness/zoo/bugs/04a-no-fsync.diff",
	}, func(c *cast.Cast) {
		s := start(c)
		s.book("Alice", "seat")
		c.Expect("Alice", "ok")
		s.restart("the power fails", s.disk.Powerless)
		s.book("Bob", "seat")
		c.Expect("Bob", "conflict")
	})
}

func TestEarlyRead(t *testing.T) {
	cast.Play(t, story.About{
		Title:    "A read comes during the sync",
		Rule:     "A write is synced before any reader can see it.",
		Function: "durable.Engine.Commit",
		Read:     "docs/inside/04-journal.md#what-a-reader-sees",
		Without:  "harness/zoo/bugs/04n-apply-before-write.diff",
	}, func(c *cast.Cast) {
		s := start(c)
		s.slowSync()
		s.book("Alice", "seat")
		s.get("Bob", "seat")
		s.restart("the power fails", s.disk.Powerless)
		s.get("Carol", "seat")
		c.Say("Has Bob seen a booking that no longer exists?")
		c.Expect("Bob", "not found", "no answer")
	})
}

func TestHalfApplied(t *testing.T) {
	cast.Play(t, story.About{
		Title:    "A read comes while the map changes",
		Rule:     "Readers wait while a batch is being applied.",
		Function: "durable.Engine.Commit",
		Read:     "docs/inside/04-journal.md#what-a-reader-sees",
		Without:  "harness/zoo/without/04/half-applied.diff",
	}, func(c *cast.Cast) {
		s := start(c)
		c.Say("The store's goroutine will be paused while it changes the map.")
		applying := s.pauseInMap()
		s.book("Alice", "seat")
		c.Say("Reading a half-changed Go map can crash the process. Does Bob wait?")
		s.get("Bob", "seat")
		c.Expect("Bob", "no answer")
		c.Then("the store's goroutine goes on", applying.Resume)
		c.Expect("Bob", `"Alice"`, "not found")
	})
}

func TestGroupCommit(t *testing.T) {
	cast.Play(t, story.About{
		Title:    "Three writes come during a sync",
		Rule:     "Writes that arrive during a sync wait for the next sync, and share it.",
		Function: "durable.Store.commitNext",
		Read:     "docs/inside/04-journal.md#take-a-batch",
		Without:  "harness/zoo/without/04/group-commit.diff",
	}, func(c *cast.Cast) {
		s := start(c)
		s.slowSync()
		s.book("Alice", "A1")
		s.book("Bob", "A2")
		s.book("Carol", "A3")
		s.book("Dave", "A4")
		s.endSync()
		c.Expect("Alice", "ok")
		c.Expect("Bob", "no answer")
		s.endSync()
		for _, client := range []string{"Bob", "Carol", "Dave"} {
			c.Expect(client, "ok")
		}
		s.dump()
	})
}

func TestTwoCopies(t *testing.T) {
	cast.Play(t, story.About{
		Title:    "A retry reaches the log",
		Rule:     "A duplicate in the log gets the original's answer, and is not applied.",
		Function: "machine.Machine.applyOnce",
		Read:     "docs/inside/04-journal.md#apply-it-once",
		Without:  "harness/zoo/bugs/04w1-retry-applied-again.diff",
	}, func(c *cast.Cast) {
		s := start(c)
		id := s.firstOfSession()
		s.slowSync()
		s.bookOnce("Alice", "seat", id)
		c.Say("Alice loses patience, and sends the same request again.")
		s.bookOnce("Alice", "seat", id)
		c.Then("the disk catches up", s.disk.Syncing.Resume)
		c.Expect("Alice", "ok, version 3")
		s.dump()
	})
}

func TestRetryAfterCrash(t *testing.T) {
	cast.Play(t, story.About{
		Title:    "A retry comes after a crash",
		Rule:     "An entry records who asked, so a replay rebuilds the session table.",
		Function: "machine.AppendRequest",
		Read:     "docs/inside/04-journal.md#apply-it-once",
		Without:  "harness/zoo/bugs/04t-request-id-not-logged.diff",
	}, func(c *cast.Cast) {
		s := start(c)
		id := s.firstOfSession()
		s.slowSync()
		s.bookOnce("Alice", "seat", id)
		s.restart("kill -9", s.disk.Killed)
		s.bookOnce("Alice", "seat", id)
		c.Expect("Alice", "ok, version 3")
	})
}

func TestTornWrite(t *testing.T) {
	cast.Play(t, story.About{
		Title:    "The power fails during a write",
		Rule:     "A bad frame that was not provably synced is truncated as a torn write, and the store opens.",
		Function: "journal.torn",
		Read:     "docs/inside/04-journal.md#a-torn-write-or-corruption",
		Without:  "harness/zoo/bugs/04d-torn-end-refused.diff",
	}, func(c *cast.Cast) {
		s := start(c)
		s.book("Alice", "A1")
		s.slowSync()
		s.book("Bob", "A2")
		s.restart("the power fails halfway through Bob's frame", s.disk.Torn)
		s.get("Alice", "A1")
		c.Expect("Alice", `"Alice"`)
		s.book("Bob", "A2")
		c.Expect("Bob", "ok")
		s.restart("kill -9", s.disk.Killed)
		s.get("Bob", "A2")
		c.Expect("Bob", `"Bob"`)
	})
}

func TestCorruption(t *testing.T) {
	cast.Play(t, story.About{
		Title:    "The disk garbles a synced frame",
		Rule:     "Each frame records how far the log was synced. A bad frame before that point is corrupt, and is never truncated as a torn write.",
		Function: "journal.torn",
		Read:     "docs/inside/04-journal.md#a-torn-write-or-corruption",
		Without:  "harness/zoo/bugs/04f-damage-cut-as-torn-end.diff",
	}, func(c *cast.Cast) {
		s := start(c)
		s.book("Alice", "A1")
		s.book("Bob", "A2")
		s.restart("a bit flips in Alice's frame", s.garbled("Alice"))
		c.Say("The store may refuse to open. But it must not sell her seat again.")
		s.book("Carol", "A1")
		c.Expect("Carol", "error", "conflict")
		s.get("Alice", "A1")
		c.Expect("Alice", "error", `"Alice"`)
	})
}

func TestUnreadableProof(t *testing.T) {
	cast.Play(t, story.About{
		Title:    "The search for a proof fails",
		Rule:     "A read error never causes the log to be truncated.",
		Function: "journal.Journal.truncateIfTorn",
		Read:     "docs/inside/04-journal.md#a-torn-write-or-corruption",
		Without:  "harness/zoo/without/04/unreadable-proof.diff",
	}, func(c *cast.Cast) {
		s := start(c)
		s.book("Alice", "A1")
		s.book("Bob", "A2")
		s.restart("a bit flips in Alice's frame, the read after it will fail", func() *slowdisk.Disk {
			d := s.disk.Garbled("Alice")
			d.FailAfterReading("A1")
			return d
		})
		s.book("Carol", "A1")
		c.Expect("Carol", "error", "conflict")
	})
}

func TestSharedQueue(t *testing.T) {
	cast.Play(t, story.About{
		Title:    "Two goroutines use the queue",
		Rule:     "A goroutine takes the queue's lock before it enters, and releases it afterwards.",
		Function: "queue.Queue.Enter",
		Read:     "docs/inside/04-journal.md#wait-in-the-queue",
		Without:  "harness/zoo/without/04/shared-queue.diff",
	}, func(c *cast.Cast) {
		q := queue.New[string](queue.Config{}.WithDefaults())
		enter := cast.Request{Words: "enter the queue", Send: func(context.Context) (string, error) {
			_, err := q.Enter("a booking", 1, time.Now())
			return "ok", err
		}}
		lock := cast.Locker(q)
		c.Then("Bob's goroutine locks the queue, and is paused", lock.Lock)
		c.Say("If two goroutines change the line at once, a request can drop out. Does Alice wait?")
		c.Ask("Alice", enter)
		c.Expect("Alice", "no answer")
		c.Then("Bob's goroutine unlocks the queue", lock.Unlock)
		c.Expect("Alice", "ok")
		c.Ask("Carol", enter)
		c.Expect("Carol", "ok")
	})
}

func TestFullQueue(t *testing.T) {
	cast.Play(t, story.About{
		Title:    "The queue is full",
		Rule:     "A write that does not fit into the queue is refused at once.",
		Function: "queue.Queue.Enter",
		Read:     "docs/inside/04-journal.md#wait-in-the-queue",
		Without:  "harness/zoo/bugs/04r-queue-unbounded.diff",
	}, func(c *cast.Cast) {
		c.Say("This queue holds 100 bytes, which is enough for one booking.")
		s := startWith(c, queue.Config{Bytes: 100})
		s.slowSync()
		s.book("Alice", "A1")
		s.book("Bob", "A2")
		s.book("Carol", "A3")
		c.Expect("Carol", "error: overloaded")
		c.Then("the disk catches up", s.disk.Syncing.Resume)
		c.Expect("Bob", "ok")
		s.book("Carol", "A3")
		c.Expect("Carol", "ok")
	})
}

func TestLongWait(t *testing.T) {
	cast.Play(t, story.About{
		Title:    "A write waits too long",
		Rule:     "Once a write has waited a second in the queue, it is refused, and so are newcomers.",
		Function: "durable.Store.commitNext",
		Read:     "docs/inside/04-journal.md#wait-in-the-queue",
		Without:  "harness/zoo/without/04/long-wait.diff",
	}, func(c *cast.Cast) {
		s := startWith(c, queue.Config{Wait: time.Second})
		s.slowSync()
		s.book("Alice", "A1")
		s.book("Bob", "A2")
		c.Then("1.1 seconds pass", func() { c.Sleep(1100 * time.Millisecond) })
		if c.Heard("Bob") == "no answer" { // his request has waited too long, but is still at the head of the queue
			s.book("Carol", "A3")
			c.Expect("Carol", "error: overloaded")
		}
		c.Then("the disk catches up", s.disk.Syncing.Resume)
		c.Expect("Bob", "error: overloaded")
		s.get("Bob", "A2")
		c.Expect("Bob", "not found")
	})
}

func TestFullDisk(t *testing.T) {
	cast.Play(t, story.About{
		Title:    "The disk is full",
		Rule:     "A failed write is truncated from the log, and the store keeps running.",
		Function: "journal.Journal.Append",
		Read:     "docs/inside/04-journal.md#a-write-or-a-sync-fails",
		Without:  "harness/zoo/without/04/full-disk.diff",
	}, func(c *cast.Cast) {
		s := start(c)
		c.Then("the disk has only 20 bytes left", s.disk.FailNextWrite)
		s.book("Alice", "seat")
		c.Expect("Alice", "error")
		c.Move("the operator frees some space")
		s.book("Bob", "seat")
		c.Expect("Bob", "ok")
		s.restart("the power fails", s.disk.Powerless)
		s.get("Bob", "seat")
		c.Expect("Bob", `"Bob"`)
	})
}

func TestFailedSync(t *testing.T) {
	cast.Play(t, story.About{
		Title:    "A sync fails",
		Rule:     "After a failed sync, the write may have happened, and the store acknowledges nothing more.",
		Function: "journal.Journal.Sync",
		Read:     "docs/inside/04-journal.md#a-write-or-a-sync-fails",
		Without:  "harness/zoo/bugs/04b-fsync-retried.diff",
	}, func(c *cast.Cast) {
		s := start(c)
		c.Then("the next sync will fail", s.disk.FailNextSync)
		s.book("Alice", "A1")
		s.book("Bob", "A2")
		s.restart("the power fails", s.disk.Powerless)
		s.get("Carol", "A1")
		c.Expect("Alice", "unknown")
		c.Expect("Bob", "error")
	})
}
