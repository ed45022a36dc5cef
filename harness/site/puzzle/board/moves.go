//go:build board

package main

import (
	"slices"
	"strings"
)

// parse returns the function that makes a move, or nil if the move is not possible now. The words are a sandbox's.
// A puzzle's position may use any move. The reader has only those that her buttons offer, and those of saved links.
func (b *board) parse(move string) func() {
	if i := slices.IndexFunc(b.calls, func(c *call) bool { return c.move() == move }); i >= 0 {
		return func() { b.deliver(b.calls[i]) }
	}
	mayDeliverAll := !b.ByHand || slices.Contains(b.LinksOnly, "deliver")
	if move == "deliver" && (!b.isSetUp || len(b.calls) > 0 && mayDeliverAll) {
		return b.deliverAll
	}
	if client, rest, ok := strings.Cut(move, ": "); ok {
		return b.parseRequest(client, rest)
	}
	verb, name, _ := strings.Cut(move, " ")
	if one, other, isLink := strings.Cut(name, " "); isLink && verb == "cut" && !b.isSetUp {
		return func() { b.machine(one).cutFrom = b.machine(other) }
	}
	m := b.machine(name)
	if m == nil || b.isSetUp && !(slices.Contains(m.verbs(slices.Concat(b.Buttons, b.LinksOnly)), verb) && b.allows(verb, m)) {
		return nil
	}
	return map[string]func(){
		"cut": m.cut, "heal": m.heal, "kill": m.kill, "start": m.start, "wipe": m.wipe, "timeout": m.timeOut, "promote": m.promote,
	}[verb]
}

func (b *board) parseRequest(client, rest string) func() {
	text, name, _ := strings.Cut(rest, " at ")
	m := b.machine(name)
	if m == nil || m.isDown {
		return nil
	}
	offered, _ := b.requestOf(client)
	if b.isSetUp && !(slices.Contains(b.Clients, client) && text == offered && b.mayAsk(client, m)) {
		return nil
	}
	return func() { b.ask(client, text, m) }
}

// verbs returns the verbs that these buttons have at this node. Two of them turn into their opposites.
func (m *machine) verbs(buttons []string) (verbs []string) {
	for _, button := range buttons {
		switch verb, only, _ := strings.Cut(button, " "); {
		case only != "" && only != m.name:
		case verb == "cut" && m.isCut:
			verbs = append(verbs, "heal")
		case verb == "kill" && m.isDown:
			verbs = append(verbs, "start")
		default:
			verbs = append(verbs, verb)
		}
	}
	return verbs
}

// allows reports whether a node's button is on.
func (b *board) allows(verb string, m *machine) bool {
	couldLead := !m.isDown && !m.leads()
	switch verb {
	case "timeout":
		return couldLead && (m.isCut || !b.TimersAreRight)
	case "promote": // without terms, a second leader would be the next puzzle
		return couldLead && !(b.NoTerms && slices.ContainsFunc(b.machines, (*machine).leads))
	case "wipe": // no store survives the loss of every copy
		return !b.happened["a disk was wiped"]
	}
	return true
}

// deliverAll delivers the oldest message until none is left. Nodes that lack a rule may never fall silent.
func (b *board) deliverAll() {
	for i := 0; i < maxDeliveries && len(b.calls) > 0; i++ {
		b.deliver(b.calls[0])
		b.settle()
	}
}

func (m *machine) cut()  { m.isCut = true }
func (m *machine) heal() { m.isCut = false }

func (m *machine) kill() {
	m.isDown, m.board.happened[m.name+" was killed"] = true, true
	m.board.say("%s is down", m.name)
}

func (m *machine) start() {
	m.isDown = false
	m.boot()
	m.board.say("%s starts from its disk in term %d%s", m.name, m.node.currentTerm, m.voteAfter(", having "))
}

func (m *machine) wipe() {
	m.isDown, m.board.happened["a disk was wiped"] = true, true
	m.insertDisk()
	m.board.say("%s is down, and has a new, empty disk", m.name)
}

func (m *machine) timeOut() {
	m.board.lose(func(c *call) bool { return c.caller == m && c.kind == voteCall })
	m.board.say("%s becomes a candidate in term %d, and votes for itself", m.name, m.node.currentTerm+1)
	m.turn((*Node).becomeCandidate)
}

// promote is chapter 05's operator, who knows the latest term.
func (m *machine) promote() {
	b := m.board
	isSafe := b.added == ruleOfFailover
	if why := m.whyNotPromote(); isSafe && why != "" {
		b.say("%s is not promoted, because %s", m.name, why)
		return
	}
	b.happened["a node was promoted"] = true
	m.turn(func(n *Node) {
		if b.hasTerms || isSafe { // logs are compared by their terms
			n.persist(b.latestTerm()+1, myID)
		}
		n.becomeLeader()
	})
}

// whyNotPromote returns why the node may lack a committed entry, or "".
func (m *machine) whyNotPromote() string {
	last, compared := m.log.Last(), 0
	for _, other := range m.board.machines {
		if !m.reaches(other) {
			continue
		}
		if !other.node.upToDate(RequestVoteArgs{LastLogIndex: last.Index, LastLogTerm: last.Term}) {
			return "its log is behind " + other.name + "'s"
		}
		compared++
	}
	if compared < m.node.quorum() {
		return "too few nodes are up to compare their logs"
	}
	return ""
}

func (b *board) latestTerm() (term int) {
	for _, m := range b.machines {
		term = max(term, m.node.currentTerm)
	}
	return term
}
