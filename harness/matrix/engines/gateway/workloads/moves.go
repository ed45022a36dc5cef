package workloads

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"zeyrho/harness/matrix/engines/gateway"
	"zeyrho/harness/matrix/inproc"
	"zeyrho/harness/matrix/inproc/txns"
	"zeyrho/harness/rig/history"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/client"
	"zeyrho/steps/08-transactions/shards/partition"
	"zeyrho/steps/08-transactions/shards/rebalance"
	"zeyrho/steps/08-transactions/wire"
)

// longestWait is how long a key may be unavailable once nothing is broken, wherever a mover died.
const longestWait = time.Second

// moveKeys moves borders while clients read, write and scan without transactions. Their conditions
// name versions from before a move.
func moveKeys(w *gateway.Deployment, c Config) {
	newUser := func(u *txnWorker, n int) func(context.Context) {
		plain := inproc.NewWorker(w.Rand, n, listKeys[1:6], inproc.Record(inproc.Local(u, 0), u.Recorder))
		return func(ctx context.Context) {
			if op := plain.Next(); op.Kind != history.Scan {
				plain.Note(plain.Store(ctx, op))
			} else {
				u.scanLists(ctx)
			}
		}
	}
	openMovable(w, listKeys, drawNodes(w))
	moveBorders(w, c, listKeys, newUser, (*txnWorker).scanLists)
}

// moveLists moves borders while clients append to lists and read them.
func moveLists(w *gateway.Deployment, c Config) {
	look := func(u *txnWorker, ctx context.Context) {
		u.appendAlone(ctx, pick(w.Rand, listKeys...)) // the faults may have let no other append through
		u.scanLists(ctx)
	}
	openMovable(w, listKeys, drawNodes(w))
	moveBorders(w, c, listKeys, func(u *txnWorker, _ int) func(context.Context) { return u.touchLists }, look)
}

// moveAccounts moves borders while clients move money and add it up.
func moveAccounts(w *gateway.Deployment, c Config) {
	openMovable(w, accountKeys, drawNodes(w))
	if c.Seed%10 == 1 { // the other runs leave it to chance
		expectNil(w, "shares", firstViolation(func() { scanFrozenAccounts(w) }), "accounts were scanned while some were frozen")
	}
	moveBorders(w, c, accountKeys, func(u *txnWorker, _ int) func(context.Context) { return u.touchAccounts }, (*txnWorker).ScanAccounts)
}

// scanFrozenAccounts lets a mover die right after its freeze, and then adds up the accounts. One is overdrawn
// by what the others hold, so the total is wrong whichever of them are left out.
func scanFrozenAccounts(w *gateway.Deployment) {
	w.Recorder.Phase("faults")
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	d := &moveDrill{ctx: ctx, world: w, keys: accountKeys}
	d.dial()
	u := newTxnWorker(w, d.client)
	opened := u.Transact(ctx, func(tx *txns.Tx) {
		setBalance(tx, accountKeys[0], 1-len(accountKeys))
		for _, key := range accountKeys[1:] {
			setBalance(tx, key, 1)
		}
	})
	need(opened.Status == history.Done, "no fault was active, but the accounts could not be opened: %s", opened.Error)

	s, err := d.client.ShardMap(ctx)
	must(err)
	goal := rebalance.Group(w.Groups[1])
	goal.From = d.keysWhere(func(key string) bool { return key != goal.From })[1]
	must(d.plan(s.ShardMap, goal))
	must(d.send(rebalance.Freeze))
	u.ScanAccounts(ctx)
}

// drawNodes draws the size of the groups. Most have one node, which costs the least.
func drawNodes(w *gateway.Deployment) int { return pick(w.Rand, 1, 1, 1, 1, 1, 1, 1, 3) }

// moveBorders lets two movers shift the borders of open groups among keys, while users work on those keys. Every
// client begins with the first layout, and so does the client that looks at everything in the end.
func moveBorders(w *gateway.Deployment, c Config, keys []string, newUser func(*txnWorker, int) func(context.Context), look func(*txnWorker, context.Context)) {
	var moved, awaitsSpare atomic.Bool
	awaitsSpare.Store(c.Seed%10 == 1) // the other runs leave it to chance
	w.Disturb(c.Clients+2, func(n int) {
		if n < c.Clients {
			keepAsking(w.Rand, c.Ops/c.Clients, newUser(newTxnWorker(w, w.GroupsClient(drawPatience(w.Rand))), n))
		} else {
			keepMoving(&mover{world: w, keys: keys, moved: &moved, awaitsSpare: &awaitsSpare})
		}
	})
	if moved.Load() {
		w.Expect("moved", true, "a shard boundary has moved during the faults")
	}

	w.CalmDown()
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	last := newTxnWorker(w, w.GroupsClient(client.Config{}))
	for _, key := range keys {
		getAvailable(ctx, w, last, key)
	}
	look(last, ctx)
	settleBorders(ctx, w, keys)
}

// openMovable opens two groups with a border among keys, and a third that has no keys yet.
func openMovable(w *gateway.Deployment, keys []string, nodes int) {
	s := drawSettings(w.Rand)
	s.Nodes, s.Borders, s.Spare = nodes, []string{pick(w.Rand, keys[1:]...)}, true
	w.Open(s)
}

// getAvailable reads a key, and records whether that succeeds within longestWait.
func getAvailable(ctx context.Context, w *gateway.Deployment, s kv.Store, key string) kv.Item {
	began := time.Now()
	it, err := s.Get(ctx, key)
	took := time.Since(began)
	w.Expect("available", err == nil && took <= longestWait, "no fault was active, but reading %q took %v (error: %v)", key, took.Round(time.Millisecond), err)
	return it
}

// settleBorders finishes a move that nobody has needed, and ends every prepared transaction.
func settleBorders(ctx context.Context, w *gateway.Deployment, keys []string) {
	kvClient := w.GroupsClient(client.Config{})
	if err := kvClient.Move(ctx, w.Groups[0], func(rebalance.Move) {}); err != nil { // the first group is already there
		w.Expect("shares", false, "no fault was active, but the last move cannot be finished: %v", err)
		return
	}
	w.ExpectSettled()

	if w.Prepared() {
		if err := deleteAll(ctx, kvClient, keys); err != nil {
			w.Expect("rest", false, "%v", err)
		}
	}
}

// drawGoal draws a border that can be moved in l, and a key to move it to. The spare group joins
// that way.
func drawGoal(w *gateway.Deployment, l rebalance.ShardMap, keys []string) rebalance.Group {
	for {
		goal := rebalance.Group(pick(w.Rand, w.Groups[1], w.Groups[1], w.Spare))
		goal.From = pick(w.Rand, keys...)
		if _, err := l.Shift(goal); err == nil {
			return goal
		}
	}
}

// keepMoving begins a few moves, and more until the movers have done enough. Those further movers each
// draw their own patience: a hasty mover leaves before its freeze has outwaited a prepared
// transaction.
func keepMoving(m *mover) {
	const few = 2
	w, kvClient := m.world, m.dial()
	for n := 0; n < few || n < 100 && !m.hasDoneEnough(); n++ {
		if n >= few {
			kvClient = m.dial()
		}
		time.Sleep(time.Duration(w.Rand.Int64N(int64(400 * time.Millisecond))))
		ctx, cancel := context.WithTimeout(context.Background(), stormLasts)
		m.die = cancel
		if s, err := kvClient.ShardMap(ctx); err == nil {
			_ = kvClient.Move(ctx, partition.Group(drawGoal(w, s.ShardMap, m.keys)), func(rebalance.Move) {}) // a mover may fail anywhere
		}
		cancel()
	}
}

// mover is the life of a process that moves borders.
type mover struct {
	world       *gateway.Deployment
	keys        []string
	moved       *atomic.Bool // set when a group has taken keys
	awaitsSpare *atomic.Bool // the movers must go on until the spare group has taken keys
	die         func()
}

func (m *mover) hasDoneEnough() bool { return m.moved.Load() && !m.awaitsSpare.Load() }

// dial returns a client of all groups that takes its steps through m.
func (m *mover) dial() *partition.Client {
	w, patience := m.world, drawPatience(m.world.Rand)
	kvClient, _ := partition.NewClient(w.Groups, func(g partition.Group) (partition.Remote, error) { // only this function could fail
		return moverClient{w.LeaderClient(g.At, patience), m, g.Name}, nil
	})
	return kvClient
}

// moverClient is how a mover reaches a group. The mover may pause or make a mistake before any step, and die
// after it.
type moverClient struct {
	wire.Client
	mover *mover
	group string
}

// Post implements coordinator.Poster.
func (c moverClient) Post(ctx context.Context, path string, what any) (kv.Version, error) {
	m, w, r := c.mover, c.mover.world, what.(rebalance.Request)
	suffer := func(fault string) {
		w.Recorder.Event(history.Event{Kind: history.Fault, Node: "mover", Text: fmt.Sprintf("%s %s of move %d", fault, r.Do, r.Move)})
	}
	if w.Rand.IntN(12) == 0 {
		suffer("it is paused before")
		time.Sleep(time.Duration(w.Rand.Int64N(int64(time.Second))))
	}
	if w.Rand.IntN(4) == 0 {
		b := drawWrongStep(w, m.keys, r.Move)
		suffer(fmt.Sprintf("it sends %v, before", b))
		if b.send(ctx, w) == nil {
			w.ExpectOneServer(m.keys)
		}
	}

	v, err := c.Client.Post(ctx, path, what)
	if slices.Contains([]rebalance.Phase{rebalance.Take, rebalance.Drop}, r.Do) && err == nil {
		m.moved.Store(true)
		w.ExpectOneServer(m.keys)
	}
	if r.Do == rebalance.Take && c.group == w.Spare.Name && err == nil {
		m.awaitsSpare.Store(false)
		w.Recorder.Event(history.Event{Kind: history.Note, Node: "mover", Text: "the spare group has joined"})
	}
	if w.Rand.IntN(12) == 0 {
		suffer("it dies after")
		m.die()
	}
	return v, err
}
