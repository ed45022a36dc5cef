package stories_test

import (
	"testing"

	"zeyrho/harness/lab/cast"
	"zeyrho/harness/lab/cast/slowdisk"
	"zeyrho/harness/lab/story"
	"zeyrho/steps/04-journal/durable"
	"zeyrho/steps/04-journal/journal"
)

func TestUnsyncedFrames(t *testing.T) {
	cast.Play(t, story.About{
		Title:    "The power fails while two frames are unsynced",
		Rule:     "A frame never claims that more of the log was synced than really was.",
		Function: "journal.Journal.Append",
		Read:     "docs/inside/04-journal.md#a-torn-write-or-corruption",
		Without:  "harness/zoo/without/04/unsynced-frames.diff",
	}, func(c *cast.Cast) {
		c.Say("This store runs with -sync never, so it may lose bookings. But it must open again.")
		s := &server{cast: c, disk: slowdisk.New(c)}
		e, err := durable.OpenEngine(s.disk, durable.Config{Incarnation: "s", Lazy: true, Journal: journal.Config{ID: 1}})
		if err != nil {
			c.T.Fatal(err)
		}
		s.store = durable.NewStore(e, durable.StoreConfig{SyncEvery: -1})
		defer s.store.Close()

		s.book("Alice", "A1")
		s.book("Bob", "A2")
		s.restart("the power fails when the disk has Bob's frame but not all of Alice's", s.garbled("Alice"))
		s.book("Carol", "A3")
		c.Expect("Carol", "ok")
	})
}
