package sharding

import (
	"fmt"
	"math/rand/v2"
	"slices"

	"zeyrho/harness/judge/pairwise"
	"zeyrho/harness/judge/requests"
)

// This file says what varies while a move is held up, and chooses cases with every pair of those values.

// moveCase is a move that is held up, and one client that comes meanwhile. Several cases can share a move.
type moveCase struct {
	moveFault
	client    moveClient
	keyExists bool
}

// moveFault is all that happens to a move, apart from clients.
type moveFault struct {
	at     moment
	fate   relayFate
	origin shardOrigin
	next   moveTarget
	order  addressOrder // the zero value leaves it to the relay
}

// shardOrigin is how the source has come by the shard's keys.
type shardOrigin string

const (
	shardWrittenHere shardOrigin = "were written at the source"
	shardArrived     shardOrigin = "came with an earlier move"
	shardChanged     shardOrigin = "have changed since an earlier move"
)

// moveTarget is the group that the next operator asks for.
type moveTarget string

const (
	toSource      moveTarget = "the source"
	toDestination moveTarget = "the destination"
	toThirdGroup  moveTarget = "the third group"
)

var everyMoveTarget = []moveTarget{toSource, toDestination, toThirdGroup}

var everyStepFate = []relayFate{pass, duplicate, lose, strand, sayUnknown, sayNoLeader}

// moveClient is a kind of client's request. The zero value means that no client comes.
type moveClient struct {
	form    requests.Form // the seed draws it for the two kinds below
	retries bool          // it repeats a session's write from before the move
	goesOn  bool          // it is the next write of such a session
}

func everyMoveClient() []moveClient {
	all := []moveClient{{retries: true}, {goesOn: true}}
	for _, form := range requests.All(requests.Features{Sessions: true, Txns: true}) {
		all = append(all, moveClient{form: form})
	}
	return all
}

func (c moveClient) String() string {
	switch {
	case c.retries:
		return "a retry"
	case c.goesOn:
		return "a session's next write"
	}
	return c.form.String()
}

func (f moveFault) String() string {
	text := fmt.Sprintf("is held up %s; the keys %s", f.at, f.origin)
	if f.order != (addressOrder{}) {
		text += "; the addresses are " + f.order.String()
	}
	return text
}

// moveValues holds the values that one test gives to the dimensions. It is limited by what its task may demand.
type moveValues struct {
	moments []moment
	fates   []relayFate
	targets []moveTarget
	orders  []addressOrder // may be nil
	clients []moveClient   // may be nil
}

func (v moveValues) table() pairwise.Table[moveCase] {
	dimensions := []pairwise.Dimension[moveCase]{
		pairwise.Over("moment", func(c *moveCase) *moment { return &c.at }, v.moments...),
		pairwise.Over("message", func(c *moveCase) *relayFate { return &c.fate }, v.fates...),
		pairwise.Over("keys", func(c *moveCase) *shardOrigin { return &c.origin }, shardWrittenHere, shardArrived, shardChanged),
		pairwise.Over("next move to", func(c *moveCase) *moveTarget { return &c.next }, v.targets...),
	}
	if v.orders != nil {
		dimensions = append(dimensions, pairwise.Over("addresses", func(c *moveCase) *addressOrder { return &c.order }, v.orders...))
	}
	if v.clients != nil {
		dimensions = append(dimensions,
			pairwise.Over("client", func(c *moveCase) *moveClient { return &c.client }, v.clients...),
			pairwise.Over("key exists", func(c *moveCase) *bool { return &c.keyExists }, true, false))
	}
	return pairwise.Table[moveCase]{Dimensions: dimensions, IsPossible: func(c moveCase) bool { return c.fate.isPossibleAt(c.at) }}
}

// movePlan is the cases that share a move.
type movePlan struct {
	moveFault
	cases  []moveCase
	misses int // how often the move could not be held at its moment
}

// cover returns moves whose cases have every pair. A move costs much more than a client's request, so it first
// chooses a few moves, and then spreads the clients over them.
func (v moveValues) cover(rng *rand.Rand) (plans []*movePlan) {
	withoutClients := v
	withoutClients.clients = nil
	byFault := map[moveFault]*movePlan{}
	for _, c := range withoutClients.table().Cover(rng) {
		byFault[c.moveFault] = &movePlan{moveFault: c.moveFault}
		plans = append(plans, byFault[c.moveFault])
	}

	table := v.table()
	table.IsPossible = func(c moveCase) bool { return byFault[c.moveFault] != nil }
	for _, c := range table.Cover(rng) {
		plan := byFault[c.moveFault]
		plan.cases = append(plan.cases, c)
	}
	return slices.DeleteFunc(plans, func(p *movePlan) bool { return p.cases == nil })
}
