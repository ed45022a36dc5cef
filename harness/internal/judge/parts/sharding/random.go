package sharding

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"zeyrho/harness/internal/judge/parts/script"
)

// This file draws conversations at random, and shrinks one that fails. All of them talk to the same three
// groups, so a new attempt costs no start: it only takes shards that nobody has touched.

// action is a request or a fault in a random conversation. It does nothing if it makes no sense at the moment, so
// any of a conversation's actions can be left out.
type action func(*conversation)

// conversation is a model with names for the shards, keys and sessions that actions know by number.
type conversation struct {
	*model
	untouched *untouchedShards
	names     map[int]string
	clients   map[int]*session
}

// untouchedShards hands out shards that no conversation has used, the most readable first.
type untouchedShards struct{ taken int }

func (u *untouchedShards) next() string {
	const readable = "tuvwxyzabcdefghijklmnopqrsABCDEFGHIJKLMNOPQRSTUVWXYZ"
	const more = 'Ā' // the start of several hundred Latin letters
	u.taken++
	if u.taken <= len(readable) {
		return readable[u.taken-1 : u.taken]
	}
	return string(more + rune(u.taken-len(readable)))
}

func randomMoves(s *script.Script) {
	const conversations, length = 6, 150
	base := startGroups(s, 1, 1, 1)
	for _, g := range base.groups {
		base.fillerKey(g)
	}
	untouched := new(untouchedShards)
	play := func(actions []action) *script.Failure {
		return s.Try(func(s *script.Script) {
			c := &conversation{model: newModel(s, base.groups), untouched: untouched, names: map[int]string{}, clients: map[int]*session{}}
			c.shards = maps.Clone(base.shards)
			c.play(actions)
		})
	}
	for i := range conversations {
		actions := drawActions(s.Rand, length)
		if i == conversations-1 { // restarts are slow, so only one conversation has them
			actions = withRestarts(s.Rand, actions)
		}
		if failure := play(actions); failure != nil {
			s.Adopt(shrink(actions, failure, play))
			return
		}
	}
}

// play takes the actions, and then finishes the moves and reads everything.
func (c *conversation) play(actions []action) {
	for _, act := range actions {
		if !c.Over() {
			act(c)
		}
	}
	for _, number := range slices.Sorted(maps.Keys(c.names)) {
		c.installAtOther(number, 0)
		c.check(c.key(number, 0))
	}
}

// shrink leaves out stretches of actions, ever shorter ones, for as long as a wrong answer remains. It returns
// the last failure. It gives up when a reader has been kept waiting long enough.
func shrink(actions []action, failure *script.Failure, play func([]action) *script.Failure) *script.Failure {
	const patience, mostAttempts = 8 * time.Second, 400
	isWrongAnswer := func(f *script.Failure) bool { return f != nil && f.Waited == 0 && !f.Unstaged }
	if !isWrongAnswer(failure) {
		return failure
	}
	began, attempts := time.Now(), 0
	for stretch := (len(actions) + 1) / 2; stretch > 0; {
		before := len(actions)
		for end := len(actions); end > 0; end -= stretch {
			if attempts++; attempts > mostAttempts || time.Since(began) > patience {
				return failure
			}
			fewer := slices.Concat(actions[:max(0, end-stretch)], actions[end:])
			if f := play(fewer); isWrongAnswer(f) {
				actions, failure = fewer, f
			}
		}
		if stretch > 1 || len(actions) == before {
			stretch /= 2
		}
	}
	return failure
}

func (c *conversation) shard(number int) *shard {
	if c.names[number] == "" {
		c.names[number] = c.untouched.next()
	}
	return c.shardOf(c.names[number])
}

func (c *conversation) key(shard, number int) string {
	return fmt.Sprint(c.shard(shard).name, number+1)
}

// target returns the group of that number. A higher number means the key's owner or, if it is frozen, its source.
func (c *conversation) target(number int, key string) *script.Group {
	sh := c.shardOf(key)
	switch {
	case number < len(c.groups):
		return c.groups[number]
	case sh.owner == nil:
		return sh.moves[len(sh.moves)-1].from
	}
	return sh.owner
}

// installAtOther ends a shard's move, if it is frozen, at one of the two groups that are not its source.
func (c *conversation) installAtOther(shard, which int) {
	sh := c.shard(shard)
	if sh.owner == nil {
		from := slices.Index(c.groups, sh.moves[len(sh.moves)-1].from)
		c.install(sh.name, c.groups[(from+1+which)%len(c.groups)])
	}
}

// drawActions returns a random conversation about two shards of three keys each.
func drawActions(rng *rand.Rand, length int) (actions []action) {
	for range length {
		shard := rng.IntN(2)
		switch roll := rng.IntN(100); {
		case roll < 40:
			actions = append(actions, drawStep(rng, shard))
		case roll < 55:
			actions = append(actions, drawRead(rng, shard))
		case roll < 97:
			actions = append(actions, drawWrite(rng, shard))
		default:
			group := rng.IntN(3)
			actions = append(actions, func(c *conversation) { c.advanceCounter(c.groups[group], 5) })
		}
	}
	return actions
}

// drawTarget returns an argument for conversation.target, which mostly means the owner.
func drawTarget(rng *rand.Rand) int { return rng.IntN(10) }

func drawStep(rng *rand.Rand, shard int) action {
	which, movesAgo := rng.IntN(2), rng.IntN(2)*rng.IntN(4)
	switch rng.IntN(8) {
	case 0:
		return func(c *conversation) {
			if sh := c.shard(shard); sh.owner != nil {
				c.freeze(sh.name)
			}
		}
	case 1, 2, 3:
		return func(c *conversation) {
			if sh := c.shard(shard); sh.owner != nil {
				c.freeze(sh.name)
			}
			c.installAtOther(shard, which)
		}
	}
	do := []string{freeze, install, drop}[rng.IntN(3)]
	return func(c *conversation) {
		sh := c.shard(shard)
		switch number := len(sh.moves) - movesAgo; {
		case number < 1, do != freeze && sh.moves[number-1].to == nil:
		case do == drop:
			c.drop(sh.name, number)
		default:
			c.repeat(do, sh.name, number)
		}
	}
}

func drawRead(rng *rand.Rand, shard int) action {
	target, number, isList := drawTarget(rng), rng.IntN(3), rng.IntN(2) == 0
	return func(c *conversation) {
		if key := c.key(shard, number); isList {
			c.list(c.target(target, key), c.shard(shard).name)
		} else {
			c.get(c.target(target, key), key)
		}
	}
}

// drawWrite returns a new write, with or without a session, or a copy of a session's write.
func drawWrite(rng *rand.Rand, shard int) action {
	target, client, opener := drawTarget(rng), rng.IntN(4), rng.IntN(3)
	isCopy, writesAgo := rng.IntN(3) == 0, rng.IntN(2)*rng.IntN(3)
	hasSession := client > 0
	otherShard := shard
	if !hasSession { // a session's write stays in one shard, because a store may keep sessions for each shard
		otherShard = rng.IntN(2)
	}
	newWrite := drawContents(rng, shard, otherShard)

	return func(c *conversation) {
		if hasSession && c.clients[client] == nil {
			c.clients[client] = c.openSession(c.groups[opener])
		}
		var w *write
		switch s := c.clients[client]; {
		case !hasSession:
			w = newWrite(c)
		case len(s.writes) == 0:
			w = s.next(newWrite(c))
		case isCopy:
			w = s.writes[max(0, len(s.writes)-1-writesAgo)]
		case s.writes[len(s.writes)-1].first == nil: // a client goes on only once it has an answer
			w = s.writes[len(s.writes)-1]
		default:
			w = s.next(newWrite(c))
		}
		c.send(c.target(target, w.effect.Keys()[0]), w)
	}
}

// drawContents returns a function that makes a put, a compare-and-set, a delete or a transaction.
func drawContents(rng *rand.Rand, shard, otherShard int) func(*conversation) *write {
	kind, number, isStale := rng.IntN(6), rng.IntN(3), rng.IntN(3) == 0
	return func(c *conversation) *write {
		key := c.key(shard, number)
		version := c.shardOf(key).items[key].Version
		if isStale {
			version = max(0, version-1)
		}
		switch kind {
		case 0:
			return deleteOf(key)
		case 1:
			return putOf(key, c.newValue()).onCondition(version)
		case 2:
			other := c.key(otherShard, (number+1)%3)
			return txnOf(script.Txn{If: map[string]int{key: version}, Put: map[string]string{other: c.newValue()}})
		case 3:
			other := c.key(otherShard, (number+1)%3)
			return txnOf(script.Txn{Put: map[string]string{key: c.newValue()}, Delete: []string{other}})
		}
		return putOf(key, c.newValue())
	}
}

// withRestarts adds two restarts of all groups to the second half of a conversation, the first after their snapshots.
func withRestarts(rng *rand.Rand, actions []action) []action {
	quarter := len(actions) / 4
	restart := func(c *conversation) { c.Restart(c.groups...) }
	snapshots := func(c *conversation) {
		for _, g := range c.groups {
			c.snapshot(g)
		}
	}
	actions = slices.Insert(actions, 3*quarter+rng.IntN(quarter/2), restart)
	return slices.Insert(actions, 2*quarter+rng.IntN(quarter/2), snapshots, restart)
}
