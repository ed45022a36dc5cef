// The story tests of step 03, in the order of its page. Each is a short run that goes wrong for a
// client if one of the step's rules is removed. make trace-3 prints them move by move.
package stories_test

import (
	"context"
	"testing"

	"zeyrho/harness/lab/cast"
	"zeyrho/harness/lab/story"
	"zeyrho/steps/01-map/kv"
)

func TestLostReply(t *testing.T) {
	cast.Play(t, story.About{
		Title:    "A reply is lost",
		Rule:     "A retry gets the first answer, and is not applied again.",
		Function: "session.Store.DoOnce",
		Read:     "docs/inside/03-server.md#apply-a-request-once",
		Without:  "harness/zoo/bugs/03w1-answer-not-recorded.diff",
	}, func(c *cast.Cast) {
		s := newStore(c)
		booking := s.numbered(s.openSession(), 1, cast.Book("seat", "Alice"))
		c.Ask("Alice", s.losingReply(booking))
		c.Say("The network loses the reply, so Alice sends the same request again.")
		c.Ask("Alice", booking)
		c.Expect("Alice", "ok, version 1")
	})
}

func TestEarlyRetry(t *testing.T) {
	cast.Play(t, story.About{
		Title:    "A retry catches up with the original",
		Rule:     "A retry waits while the original request is in flight.",
		Function: "session.Store.lookUp",
		Read:     "docs/inside/03-server.md#a-retry-comes-early",
		Without:  "harness/zoo/without/03/early-retry.diff",
	}, func(c *cast.Cast) {
		s := newStore(c)
		booking := s.numbered(s.openSession(), 1, cast.Book("seat", "Alice"))
		c.Say("The map is slow to return its result, and Alice loses patience.")
		s.slow.Arm()
		c.Ask("Alice", booking)
		c.Ask("Alice", booking)
		c.Then("the map returns its first result", s.slow.Resume)
		c.Expect("Alice", "ok, version 1")
	})
}

func TestHangUp(t *testing.T) {
	cast.Play(t, story.About{
		Title:    "A client hangs up",
		Rule:     "A command that has begun is finished, even if its caller has gone.",
		Function: "session.Store.execute",
		Read:     "docs/inside/03-server.md#a-retry-comes-early",
		Without:  "harness/zoo/without/03/hang-up.diff",
	}, func(c *cast.Cast) {
		s := newStore(c)
		booking := s.numbered(s.openSession(), 1, cast.Book("seat", "Alice"))
		connection, hangUp := context.WithCancel(c.T.Context())
		c.Say("The map is slow to return its result, and gives up if its context has ended.")
		s.slow.Arm()
		c.Ask("Alice", cast.Request{Words: booking.Words, Send: func(context.Context) (string, error) {
			return booking.Send(connection)
		}})
		c.Then("her connection breaks", hangUp)
		c.Ask("Alice", booking)
		c.Then("the map goes on", s.slow.Resume)
		c.Expect("Alice", "ok, version 1")
	})
}

func TestSharedTable(t *testing.T) {
	cast.Play(t, story.About{
		Title:    "Two goroutines use the table",
		Rule:     "Only one goroutine at a time uses the session table.",
		Function: "session.Store.record",
		Read:     "docs/inside/03-server.md#a-retry-comes-early",
		Without:  "harness/zoo/without/03/shared-table.diff",
	}, func(c *cast.Cast) {
		s := newStore(c)
		lock := cast.Locker(s.Store)
		booking := s.numbered(s.openSession(), 1, cast.Book("seat", "Alice"))
		s.slow.Arm()
		c.Ask("Alice", booking)
		c.Then("another goroutine locks the table, and is paused", lock.Lock)
		c.Say("Using a half-changed table can crash the process. Does everybody wait?")
		c.Then("the map returns Alice's result", s.slow.Resume)
		c.Expect("Alice", "no answer")
		c.Ask("Bob", s.numbered("s-9", 1, cast.Book("seat", "Bob")))
		c.Expect("Bob", "no answer")
		c.Then("the other goroutine unlocks the table", lock.Unlock)
		c.Expect("Alice", "ok")
	})
}

func TestLateCopy(t *testing.T) {
	cast.Play(t, story.About{
		Title:    "An old duplicate arrives late",
		Rule:     "A request older than its session's latest is not applied, and its outcome is reported as unknown.",
		Function: "session.Table.Answer",
		Read:     "docs/inside/03-server.md#the-slots",
		Without:  "harness/zoo/without/03/late-copy.diff",
	}, func(c *cast.Cast) {
		s := newStore(c)
		hers := s.openSession()
		booking := s.numbered(hers, 1, cast.Book("seat", "Alice"))
		c.Ask("Alice", booking)
		c.Ask("Alice", s.numbered(hers, 2, kv.Delete("seat")))
		c.Expect("Alice", "ok")
		c.Say("A duplicate of her first request was held up in the network, and arrives now.")
		c.Ask("Alice", booking)
		c.Ask("Bob", cast.Get(s, "seat"))
		c.Expect("Bob", "not found")
		c.Expect("Alice", "unknown", "ok, version 1")
	})
}

func TestLateRefusal(t *testing.T) {
	cast.Play(t, story.About{
		Title:    "A duplicate of a refused request arrives late",
		Rule:     "A conflict is an answer too, so it is recorded and repeated.",
		Function: "session.Table.Record",
		Read:     "docs/inside/03-server.md#the-slots",
		Without:  "harness/zoo/without/03/late-refusal.diff",
	}, func(c *cast.Cast) {
		s := newStore(c)
		booking := s.numbered(s.openSession(), 1, cast.Book("seat", "Alice"))
		c.Ask("Bob", cast.Write(s.Do, cast.Book("seat", "Bob")))
		c.Ask("Alice", booking)
		c.Expect("Alice", "conflict")
		c.Ask("Bob", cast.Write(s.Do, kv.Delete("seat")))
		c.Say("A duplicate of Alice's request was held up in the network, and arrives now.")
		c.Ask("Alice", booking)
		c.Ask("Bob", cast.Get(s, "seat"))
		c.Expect("Bob", "not found")
	})
}

func TestReusedNumber(t *testing.T) {
	cast.Play(t, story.About{
		Title:    "One number is used for two commands",
		Rule:     "A different command with the same number is refused, not treated as a retry.",
		Function: "session.slot.savedAnswer",
		Read:     "docs/inside/03-server.md#the-slots",
		Without:  "harness/zoo/bugs/03x23-reused-number-is-retry.diff",
	}, func(c *cast.Cast) {
		s := newStore(c)
		hers := s.openSession()
		c.Ask("Alice", s.numbered(hers, 1, cast.Book("A1", "Alice")))
		c.Say("She wants a second seat, but her script forgets to raise the number.")
		c.Ask("Alice", s.numbered(hers, 1, cast.Book("A2", "Alice")))
		c.Ask("Bob", cast.Write(s.Do, cast.Book("A2", "Bob")))
		c.Expect("Bob", "ok")
		c.Expect("Alice", "error")
	})
}

func TestForgottenSession(t *testing.T) {
	cast.Play(t, story.About{
		Title:    "A session is forgotten",
		Rule:     "A request from an unknown session is not applied, and its outcome is reported as unknown.",
		Function: "session.Table.Answer",
		Read:     "docs/inside/03-server.md#the-table-is-full",
		Without:  "harness/zoo/without/03/forgotten-session.diff",
	}, func(c *cast.Cast) {
		s := newStore(c)
		booking := s.numbered(s.openSession(), 1, cast.Book("seat", "Alice"))
		c.Ask("Alice", s.losingReply(booking))
		c.Say("The network loses the reply. The table has room for two sessions.")
		s.newcomer("Bob")
		s.newcomer("Carol")
		c.Ask("Alice", booking)
		c.Expect("Alice", "unknown", "ok, version 1")
	})
}

func TestBusySession(t *testing.T) {
	cast.Play(t, story.About{
		Title:    "The table must forget somebody",
		Rule:     "A full table evicts the session that has been idle longest.",
		Function: "session.Table.Record",
		Read:     "docs/inside/03-server.md#the-table-is-full",
		Without:  "harness/zoo/bugs/03p4-busy-session-forgotten.diff",
	}, func(c *cast.Cast) {
		s := newStore(c)
		c.Say("The table has room for two sessions, and Alice has the first.")
		booking := s.numbered(s.openSession(), 1, cast.Book("seat", "Alice"))
		s.newcomer("Bob")
		c.Ask("Alice", s.losingReply(booking))
		c.Say("The network loses the reply. Who has to make room for Carol?")
		s.newcomer("Carol")
		c.Ask("Alice", booking)
		c.Expect("Alice", "ok, version 1")
	})
}

func TestSilence(t *testing.T) {
	cast.Play(t, story.About{
		Title:    "A write times out",
		Rule:     "After an attempt that got no answer, a client never says that the write failed.",
		Function: "client.write.try",
		Read:     "docs/inside/03-server.md#the-client",
		Without:  "harness/zoo/bugs/03w2-silence-is-failure.diff",
	}, func(c *cast.Cast) {
		s := newStore(c)
		n := newNetwork(s, 2)
		c.Say("Alice's client makes two attempts.")
		c.Ask("Alice", cast.Write(n.client.Do, cast.Book("seat", "Alice")))
		n.next(timesOut)
		n.next(overloaded)
		c.Ask("Bob", cast.Get(s, "seat"))
		c.Expect("Alice", "unknown")
	})
}

func TestNewSession(t *testing.T) {
	cast.Play(t, story.About{
		Title:    "A client finds its session forgotten",
		Rule:     "A write gets a new session only if no earlier attempt can have been applied.",
		Function: "client.write.try",
		Read:     "docs/inside/03-server.md#a-new-session",
		Without:  "harness/zoo/without/03/new-session.diff",
	}, func(c *cast.Cast) {
		s := newStore(c)
		n := newNetwork(s, 3)
		c.Ask("Alice", cast.Write(n.client.Do, cast.Book("seat", "Alice")))
		n.next(timesOut)
		c.Say("The table has room for two sessions.")
		s.newcomer("Bob")
		s.newcomer("Carol")
		n.heal()
		c.Expect("Alice", "unknown", "ok, version 1")
		c.Say("Her next write has no earlier attempt.")
		c.Ask("Alice", cast.Write(n.client.Do, kv.Put("meal", []byte("soup"))))
		c.Expect("Alice", "ok")
	})
}
