package stories_test

import (
	"context"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"zeyrho/harness/lab/cast"
	"zeyrho/harness/lab/script"
	"zeyrho/harness/lab/story"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/api"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/05-replication/store"
)

// Two nodes run the loop of a real node, and talk to each other.
func TestEarlyAck(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := story.Begin(t, story.About{
			Title:    "The power fails after an acknowledgement",
			Rule:     "A follower says that it has an entry only after its sync.",
			Function: "node.Loop.Run",
			Read:     "docs/inside/05-replication.md#a-node-lives-in-turns",
			Without:  "harness/zoo/without/05/early-ack.diff",
		})
		const booking = 2 // the index of Alice's entry

		s.Say("n1 leads. n2's power will fail at the very moment when it says that it has Alice's entry.")
		n1 := openServer(t, 1, script.NewMemory(), &machine.Settings{})
		n2 := openServer(t, 2, script.NewMemory(), nil)
		var left *script.Memory // what is left of n2's disk after the power failure; nil until then
		stopN1 := n1.run(t, n2.receive)
		stopN2 := n2.run(t, func(m node.Message) {
			if left != nil {
				return
			}
			if ack, _ := m.Body.(replication.AppendEntriesReply); ack.Success && ack.At.Index >= booking {
				s.Move("n2 tells n1 “I have %d”, and its power fails", ack.At.Index)
				left = n2.disk.After(script.Lost)
			}
			n1.receive(m)
		})
		n1.book(t, s, "Alice")
		s.Expect("Alice", "ok")

		s.Move("n1's disk dies")
		stopN1()
		stopN2()
		if left == nil { // n2 never acknowledged the booking
			left = n2.disk.After(script.Lost)
		}

		s.Move("both restart, n1 with an empty disk, and n2 is promoted")
		n1 = openServer(t, 1, script.NewMemory(), nil)
		n2 = openServer(t, 2, left, nil)
		if err := n2.node.Replication.Promote(); err != nil {
			s.Show("%v", err)
		}
		defer n1.run(t, n2.receive)()
		defer n2.run(t, n1.receive)()
		n2.book(t, s, "Bob")
		s.Expect("Bob", "conflict")
	})
}

// server is n1 or n2, with its loop and its disk.
type server struct {
	id   node.ID
	node *store.Node
	loop *node.Loop
	disk *script.Memory
}

// openServer opens a node. With settings, it begins a new cluster.
func openServer(t *testing.T, id node.ID, disk *script.Memory, settings *machine.Settings) *server {
	other := 3 - id
	loop := node.NewLoop()
	c := store.Config{Self: id, Replication: replication.Config{Peers: []node.ID{other}, New: settings}}
	n, err := store.Open(c, loop, disk)
	if err != nil {
		t.Fatal(err)
	}
	return &server{id: id, node: n, loop: loop, disk: disk}
}

// run runs the node's loop until stop is called.
func (n *server) run(t *testing.T, send func(node.Message)) (stop func()) {
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() { n.loop.Run(ctx, &n.node.Node, send) }) // if it fails, so does the booking
	return func() {
		cancel()
		running.Wait()
	}
}

func (n *server) receive(m node.Message) { n.loop.Tell(m, 0) }

// book lets the two nodes get in touch, and then asks this one for the seat.
func (n *server) book(t *testing.T, s *story.Story, client string) {
	const patience = time.Second
	time.Sleep(125 * time.Millisecond) // virtual time; 125 ms falls between two ticks
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()

	clients := api.Store{Loop: n.loop, ClientURL: func(node.ID) string { return "" }}
	s.Move("%s: put seat %s if absent at %v", client, client, n.id)
	result, err := clients.Do(ctx, cast.Book("seat", client))
	if err != nil {
		s.Answer(client, "error: "+err.Error())
		return
	}
	s.Answer(client, cast.Outcome(result))
}
