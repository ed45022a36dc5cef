package workloads

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"zeyrho/harness/matrix/engines/gateway"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/util/slicesx"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/client"
	"zeyrho/steps/08-transactions/mvcc"
	"zeyrho/steps/08-transactions/shards/partition"
	"zeyrho/steps/08-transactions/shards/rebalance"
	"zeyrho/steps/08-transactions/wire"
)

// moveSteps are the steps that follow a plan, in order.
var moveSteps = []rebalance.Phase{rebalance.Freeze, rebalance.Copy, rebalance.Take, rebalance.Drop, rebalance.Done}

// moveDrill sends the steps of a move by hand and lets something happen between two of them.
// Nothing else goes wrong, so a map knows the value and the version that each key must have.
type moveDrill struct {
	ctx          context.Context
	world        *gateway.Deployment
	client       *partition.Client
	groupClients map[string]wire.Client // keyed by group name
	keys         []string
	truth        map[string]kv.Item
	move         rebalance.Move // the latest move; its first key is move.Span.From
	narrative    []string
}

// drillMoves runs a few drills on a new store. Seeds take the first and the last in turn, and draw the
// others. The last may give a group another past.
func drillMoves(w *gateway.Deployment, c Config) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	keys := listKeys[:5]
	openMovable(w, keys, 1)
	d := &moveDrill{ctx: ctx, world: w, keys: keys, truth: map[string]kv.Item{}}
	d.dial()

	planned := []func(){d.overtakeCopy, d.overtakeDrop, d.leavePrepared, d.raceFreeze}
	for next := range moveSteps {
		planned = append(planned, func() { d.abandonBefore(next) })
	}

	err := firstViolation(func() {
		must(d.rewrite(keys...))
		d.run(inTurn(c.Seed, planned...))
		for range 3 {
			d.run(pick(w.Rand, d.abandon, d.overtakeCopy, d.overtakeDrop, d.leavePrepared, d.raceFreeze, d.sendWrongSteps, d.sendWrongSteps, d.goAllTheWay))
		}
		d.run(d.planAfterEachStep)
		inTurn(c.Seed, d.restoreCopy, d.restoreCopy, d.mixStores)()
	})
	if err != nil {
		w.Expect("model", false, "%s: %v", strings.Join(d.narrative, "; "), err)
		return
	}
	w.Expect("model", true, "every key has kept its value and its version")
	w.Expect("moved", true, "a shard boundary has moved in each drill")
	settleBorders(ctx, w, keys)
}

// dial gives the drill new clients, which know only the first layout.
func (d *moveDrill) dial() {
	w := d.world
	d.client, d.groupClients = w.GroupsClient(client.Config{}), map[string]wire.Client{}
	for _, g := range append(slices.Clone(w.Groups), w.Spare) {
		d.groupClients[g.Name] = w.LeaderClient(g.At, client.Config{})
	}
}

func (d *moveDrill) tell(format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	d.narrative = append(d.narrative, text)
	d.world.Recorder.Event(history.Event{Kind: history.Note, Node: "mover", Text: text})
}

// run plans a move, sees a second plan refused, calls drill, finishes the move and checks the keys.
func (d *moveDrill) run(drill func()) {
	d.narrative = nil
	must(d.planAny())
	d.planTooSoon()
	drill()
	must(d.finish())
	d.world.ExpectSettled()
	d.useKeys()
}

// useKeys reads every key, and then writes one that the latest move was planned for.
func (d *moveDrill) useKeys() {
	must(d.compare(d.keys...))
	must(d.rewrite(d.move.Span.From))
}

// planAny plans a move at random.
func (d *moveDrill) planAny() error {
	s, err := d.client.ShardMap(d.ctx)
	if err != nil {
		return err
	}
	return d.plan(s.ShardMap, drawGoal(d.world, s.ShardMap, d.keys))
}

// plan plans the move that leads from l to goal.
func (d *moveDrill) plan(l rebalance.ShardMap, goal rebalance.Group) error {
	m, err := l.Shift(goal)
	if err != nil {
		return err
	}
	d.tell("plan move %d: %v, from %s to %s", m.Number(), m.Span, m.Source, m.Destination)
	plan := rebalance.Request{Move: m.Number(), Do: rebalance.Plan, Group: goal.Name, From: goal.From, At: goal.At}
	if _, err := d.groupClients[l.Groups[0].Name].Post(d.ctx, "/move", plan); err != nil {
		return err
	}
	d.move = m
	return nil
}

// send sends steps of the latest move.
func (d *moveDrill) send(steps ...rebalance.Phase) error {
	for _, step := range steps {
		d.tell("%s", step)
		if _, err := d.groupClients[d.move.Where(step).Name].Post(d.ctx, "/move", rebalance.Request{Move: d.move.Number(), Do: step}); err != nil {
			return err
		}
		d.world.ExpectOneServer(d.keys)
	}
	return nil
}

// sendSome sends the first few steps, but never the last.
func (d *moveDrill) sendSome() { must(d.send(moveSteps[:d.world.Rand.IntN(len(moveSteps))]...)) }

// finish sends all steps, as a mover does who does not know which of them have happened.
func (d *moveDrill) finish() error {
	if err := d.send(moveSteps...); err != nil {
		return err
	}
	return d.askForMove()
}

// askForMove learns the latest move from the first group. It may be smaller than its plan.
func (d *moveDrill) askForMove() error {
	s, err := d.client.ShardMap(d.ctx)
	if err == nil {
		d.move = s.Move
	}
	return err
}

// keysWhere returns the drill's keys that meet a condition.
func (d *moveDrill) keysWhere(meets func(key string) bool) []string {
	return slicesx.Filter(d.keys, meets)
}

// compare reads keys. A version of 0 in truth stands for any.
func (d *moveDrill) compare(keys ...string) error {
	for _, key := range keys {
		got := getAvailable(d.ctx, d.world, d.client, key)
		want := d.truth[key]
		if string(got.Value) != string(want.Value) || want.Version != 0 && got.Version != want.Version {
			return fmt.Errorf("%q is %q at version %d, but must be %q at version %d", key, got.Value, got.Version, want.Value, want.Version)
		}
		d.truth[key] = got
	}
	return nil
}

// rewrite puts keys, on condition that they still have the versions that they had.
func (d *moveDrill) rewrite(keys ...string) error {
	for _, key := range keys {
		d.tell("put %q", key)
		old, value := d.truth[key].Version, fmt.Append(nil, d.world.Rand.Uint32())
		r, err := d.client.Do(d.ctx, kv.Put(key, value).IfVersion(old))
		if err != nil || r.Status != kv.Done || r.Version <= old {
			return fmt.Errorf("it was at version %d and must get a greater one, but the answer is %s", old, outcomeOf(r, err))
		}
		d.truth[key] = kv.Item{Key: key, Value: value, Version: r.Version}
	}
	return nil
}

func (d *moveDrill) abandon() { d.abandonBefore(d.world.Rand.IntN(len(moveSteps))) }

// abandonBefore lets the mover die before moveSteps[next]. Clients must get at every key all the same.
func (d *moveDrill) abandonBefore(next int) {
	must(d.send(moveSteps[:next]...))
	d.tell("the mover dies before it sends %s", moveSteps[next])
	d.useKeys()
}

// goAllTheWay moves the border to its goal, in as many moves as the limits call for.
func (d *moveDrill) goAllTheWay() {
	must(d.finish())
	moves, goal := []rebalance.Move{d.move}, d.move.Goal
	d.tell("a mover goes on until %s begins at %q", goal.Name, goal.From)
	must(d.client.Move(d.ctx, partition.Group(goal), func(m rebalance.Move) { moves = append(moves, m) }))

	for _, m := range moves {
		d.checkSize(m)
	}
	d.move = moves[len(moves)-1]
	reached, _ := d.move.ShardMap.Named(goal.Name)
	need(reached.From == goal.From, "the mover has ended without an error, but its last move let %s begin at %q", goal.Name, reached.From)
}

// checkSize checks that m has kept to the limits and counted its keys.
func (d *moveDrill) checkSize(m rebalance.Move) {
	keys, size := d.keysWhere(m.Span.Holds), 0
	for _, key := range keys {
		size += len(key) + len(d.truth[key].Value)
	}

	need(len(keys) <= rebalance.MaxKeys, "move %d took %d keys, but MaxKeys is %d", m.Number(), len(keys), rebalance.MaxKeys)
	need(len(keys) <= 1 || size <= rebalance.MaxBytes, "move %d took %d keys with %d bytes, but MaxBytes is %d", m.Number(), len(keys), size, rebalance.MaxBytes)
	need(len(keys) == m.Keys, "move %d took %d keys, but says that it took %d", m.Number(), len(keys), m.Keys)
}

// planAfterEachStep tries to plan the next move at every point of this one. At some points, a plan is refused for
// other reasons too, so one attempt at a random point may not test the rule.
func (d *moveDrill) planAfterEachStep() {
	for _, step := range moveSteps[:len(moveSteps)-1] {
		must(d.send(step))
		d.planTooSoon()
	}
}

// planTooSoon plans the next move while the latest is open.
func (d *moveDrill) planTooSoon() {
	d.planInVain(d.move.ShardMap, fmt.Sprintf("move %d is not done", d.move.Number()))
}

// planInVain plans a move from l, which must be refused for the given reason.
func (d *moveDrill) planInVain(l rebalance.ShardMap, reason string) {
	err := d.plan(l, drawGoal(d.world, l, d.keys))
	need(err != nil, "that plan was accepted, although %s", reason)
}

// leavePrepared commits a transaction on all keys, of which only the primary hears the outcome. The
// other groups still hold their keys when the freeze comes.
func (d *moveDrill) leavePrepared() {
	d.tell("a transaction puts every key, and only its primary hears the commit")
	t := mvcc.Txn{Put: map[string]mvcc.Value{}}
	for _, key := range d.keys {
		t.Put[key] = fmt.Append(nil, d.world.Rand.Uint32())
		d.truth[key] = kv.Item{Key: key, Value: t.Put[key]}
	}

	committed := false
	script := func(kind, _ string) gateway.Mishap {
		if committed {
			return gateway.RequestLost
		}
		committed = kind == "POST /part commit"
		return gateway.Served
	}
	hasty := d.world.GroupsClient(client.Config{Attempts: 1})
	_, err := hasty.ShardMap(d.ctx)
	must(err)
	d.world.Follow(script, func() { _, err = hasty.ReadSnapshot().Commit(d.ctx, t) })
	must(err)
}

// raceFreeze sends the freeze while several clients write a key that it freezes. The write with the
// greatest version must stay.
func (d *moveDrill) raceFreeze() {
	key := d.move.Span.From
	d.tell("clients put %q during the freeze", key)
	written, errs := make([]kv.Item, 8), make([]error, 8)
	var writers sync.WaitGroup
	var frozen atomic.Bool
	for i := range written {
		writers.Go(func() {
			kvClient := d.world.GroupsClient(client.Config{})
			for errs[i] == nil && !frozen.Load() {
				value := fmt.Append(nil, d.world.Rand.Uint32())
				r, err := kvClient.Do(d.ctx, kv.Put(key, value))
				written[i], errs[i] = kv.Item{Key: key, Value: value, Version: r.Version}, err
			}
		})
	}
	time.Sleep(15 * time.Millisecond) // the clients open their sessions
	err := d.send(rebalance.Freeze)
	frozen.Store(true)
	writers.Wait()

	for _, it := range written {
		if it.Version > d.truth[key].Version {
			d.truth[key] = it
		}
	}
	must(errors.Join(append(errs, err)...))
}
