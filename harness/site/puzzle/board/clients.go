//go:build board

package main

import (
	"slices"
	"strings"
)

// request is a command in a log, whose client waits.
type request struct {
	client    string
	isBooking bool
	at        *machine
	term      int // the node's, when it took the request
	done      <-chan Result
}

// requestOf returns what a client's buttons ask for, and a verb for that.
func (b *board) requestOf(client string) (text, verb string) {
	switch client {
	case b.Reader:
		return "get seat", "reads"
	case "Carol":
		return "put meal fish", "orders"
	}
	return "put seat " + client + " if absent", "books"
}

// mayAsk reports whether a client's button for m is on.
func (b *board) mayAsk(client string, m *machine) bool {
	waits := slices.ContainsFunc(b.requests, func(r request) bool { return r.client == client })
	skipsLog := client == b.Reader && b.added != ruleOfReads
	hasRoom := skipsLog || !m.leads() || m.log.Last().Index < maxEntries
	return hasRoom && !waits && !b.happened[client+" has a ticket"]
}

// ask sends "get KEY", "put KEY VALUE" or "put KEY VALUE if absent" to a node.
func (b *board) ask(client, text string, m *machine) {
	b.asked[client] = text + " at " + m.name
	words := strings.Fields(text)
	if words[0] == "get" && b.added != ruleOfReads {
		b.readQuickly(client, m)
		return
	}
	command := Command{Op: words[0], Key: words[1]}
	if command.Op == "put" {
		command.Value = []byte(words[2])
	}
	r := request{client: client, isBooking: command.Op == "put" && command.Key == "seat", at: m, term: m.node.currentTerm}
	if r.isBooking {
		command.IfVersion = new(0)
	}
	m.turn(func(n *Node) { r.done = n.propose(command) })
	b.requests = append(b.requests, r)
	b.heard[client] = ""
	if len(r.done) == 0 {
		b.say("%s appends entry %d, and %s waits", m.name, m.log.Last().Index, client)
	}
}

// readQuickly is chapter 05's shortcut: a leader answers from its map, and skips the log.
func (b *board) readQuickly(client string, m *machine) {
	if !m.leads() {
		b.hear(client, answers[NotLeader])
		return
	}
	b.hearOfSeat(client, m.seat())
	if m.seat() == "" {
		b.checkFreeSeat(client, m)
	}
}

// hearOfSeat answers a read.
func (b *board) hearOfSeat(client, owner string) {
	if owner == "" {
		b.hear(client, "“free”")
		return
	}
	b.hear(client, "“taken”")
}

var answers = map[int]string{OK: "“ok”", Conflict: "“taken”", NotLeader: "“I don't lead”", Unknown: "“unknown”"}

func (b *board) answerClients() {
	var waiting []request
	for _, r := range b.requests {
		switch {
		case len(r.done) > 0:
			b.answer(r, <-r.done)
		case r.at.isDown:
			b.hear(r.client, "nothing")
		default:
			waiting = append(waiting, r)
		}
	}
	b.requests = waiting
}

func (b *board) answer(r request, result Result) {
	wasApplied := result.Status != NotLeader && result.Status != Unknown
	if r.client == b.Reader && wasApplied {
		b.hearOfSeat(r.client, string(result.Value))
		return
	}
	b.hear(r.client, answers[result.Status])
	if r.isBooking && result.Status == OK {
		b.noteTicket(r)
	}
}

func (b *board) hear(client, answer string) {
	b.heard[client] = answer
	b.say("%s hears %s", client, answer)
}
