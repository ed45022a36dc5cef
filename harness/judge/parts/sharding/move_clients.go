package sharding

import (
	"fmt"

	"zeyrho/harness/judge/parts/testbed"
	"zeyrho/harness/judge/requests"
)

// This file plays the clients of a shard: before its move, while that is held up, and afterwards.

// shardClient is the client of one case. It has a key of its own.
type shardClient struct {
	moveCase
	key     string
	session *session // nil if it has none
}

// fillSource gives each client its key and its session, in the way that the plan's origin says.
func (m *moverModel) fillSource(h *heldMove) {
	sh := h.shard
	for i, c := range h.cases {
		if c.client != (moveClient{}) {
			h.clients = append(h.clients, &shardClient{moveCase: c, key: fmt.Sprint(sh.name, i+2, m.drawKeyEnd())})
		}
	}
	if h.origin == shardChanged {
		for _, c := range h.clients {
			m.put(c.key)
		}
		m.moveUntouched(sh)
		m.put(sh.keys()[0])
	}
	for _, c := range h.clients {
		m.prepareClient(c)
	}
	if h.origin == shardArrived {
		m.moveUntouched(sh)
	}
}

// moveUntouched moves a shard to another group, and sends no request for its keys.
func (m *moverModel) moveUntouched(sh *shard) {
	sh.owner = m.otherThan(sh.owner)
	m.requireMove(sh, sh.owner)
	m.awaitDrops(sh)
}

func (m *moverModel) prepareClient(c *shardClient) {
	sh := m.shardOf(c.key)
	hasWritten := c.client.retries || c.client.goesOn
	if hasWritten || c.client.form.InSession {
		c.session = m.openSessionAnywhere()
	}
	if hasWritten {
		m.ask(m.requestFor(m.drawSessionForm(), c.key), c.session, sh.owner)
	}
	if c.keyExists {
		m.put(c.key)
	} else if _, exists := sh.items[c.key]; exists {
		m.send(sh.owner, deleteOf(c.key))
	}
}

func (m *model) drawSessionForm() requests.Form {
	form := pick(m.Rand, requests.Writes(requests.Features{Txns: true}))
	form.InSession = true
	return form
}

// letClientsIn sends each client's request to the old and the new group. A mover may lose patience and send its
// step again, so no step arrives meanwhile, and those that have arrived say who serves the shard.
func (m *moverModel) letClientsIn(h *heldMove) {
	m.relay.arriving.Lock()
	defer m.relay.arriving.Unlock()
	passages := m.relay.passagesOf(h.shard.name)
	h.isReached = standsAt(passages[h.ops[0].since:], h.at)

	h.shard.owner = nil
	for _, g := range m.groups {
		if hasServed(passages, len(passages), g.Name) {
			h.shard.owner = g
		}
	}
	for _, c := range h.clients {
		m.Focus(c.key)
		m.playClient(c, shuffled(m.Rand, []*testbed.Group{h.groups[toSource], h.groups[toDestination]}))
	}
	m.Focus("")
	h.shard.owner = h.groups[toSource] // as for every unsettled shard
}

func (m *moverModel) playClient(c *shardClient, groups []*testbed.Group) {
	switch {
	case c.client.retries:
		for _, g := range groups {
			m.send(g, c.session.writes[0])
		}
	case c.client.goesOn:
		m.ask(m.requestFor(m.drawSessionForm(), c.key), c.session, groups...)
	default:
		m.ask(m.requestFor(c.client.form, c.key), c.session, groups...)
	}
}

// followShard sends each session's writes again, to the group at which the shard has ended up, and reads the keys.
func (m *moverModel) followShard(h *heldMove) {
	defer m.Focus("")
	for _, c := range h.clients {
		m.Focus(c.key)
		if c.session != nil {
			for _, w := range c.session.writes {
				m.send(h.shard.owner, w)
			}
		}
		m.get(h.shard.owner, c.key)
	}
}
