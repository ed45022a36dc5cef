package rebalance_test

import (
	"errors"
	"fmt"
	"iter"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/util/slow"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/mvcc"
	"zeyrho/steps/08-transactions/shards/rebalance"
	"zeyrho/steps/08-transactions/twophase"
)

// letters are the accounts of the bank, and the split points that movers choose.
const letters = "abcdefgh"

// world is a store and what its clients have been told. Actors take turns in it, and may die or be
// paused between any two requests.
type world struct {
	*store
	rng     *rand.Rand
	acked   map[string]kv.Item    // the last acknowledged write of each plain key that exists
	highest map[string]kv.Version // the highest version that each plain key has had
}

// actor is a client, with the servers that work for it.
type actor struct {
	*world
	yield func(struct{}) bool
}

// death is the panic that ends an actor.
type death struct{}

// pause lets the other actors go on.
func (a actor) pause() {
	if !a.yield(struct{}{}) {
		panic(death{})
	}
}

func (a actor) letter() string { return string(letters[a.rng.IntN(len(letters))]) }

func (a actor) part(group string, p twophase.Request) kv.Status {
	a.pause()
	return a.store.part(group, p)
}

// settle ends the prepared transactions of a group, as their primaries say.
func (a actor) settle(group string) {
	for _, p := range slices.Clone(a.maps[group].Open) {
		do := twophase.Abort
		if a.part(p.Primary, twophase.Request{ID: p.ID, Do: twophase.Abort}) == kv.Conflict {
			do = twophase.Commit
		}
		a.part(group, twophase.Request{ID: p.ID, Do: do})
	}
}

// send does what a server does with a phase.
func (a actor) send(g rebalance.Group, r rebalance.Request) error {
	a.pause()
	e, err := rebalance.Check(a.maps[g.Name].State, r, func(g rebalance.Group, withItems bool) (rebalance.Report, error) {
		a.pause()
		return a.ask(g, withItems)
	})
	for ; err == nil; a.settle(g.Name) {
		a.pause()
		switch a.change(g.Name, e.Record()).Status {
		case kv.Done:
			return nil
		case kv.Conflict:
			return rebalance.ErrTooLate
		}
	}
	return err
}

// finish finishes moves until none is under way. Another mover may plan one at any pause.
func (a actor) finish() {
	for a.maps["a"].State.Moving() {
		require.NoError(a.t, rebalance.Finish(a.maps["a"].State.Move, a.send))
	}
}

// mover moves a split point, or brings in the group d.
func (a actor) mover() {
	for a.maps["a"].State.Moving() {
		a.finish()
	}
	sm := a.maps["a"].State.ShardMap
	plan := rebalance.Request{Move: sm.Number + 1, Do: rebalance.Plan, Group: names[1+a.rng.IntN(3)], From: a.letter(), At: "here"}
	if err := a.send(sm.Groups[0], plan); !errors.Is(err, kv.ErrInvalid) && !errors.Is(err, rebalance.ErrTooLate) {
		require.NoError(a.t, err)
	}
	a.finish()
}

// meddler sends any phase to any group. Most are refused, and none may do harm.
func (a actor) meddler() {
	do := []rebalance.Phase{rebalance.Freeze, rebalance.Copy, rebalance.Take, rebalance.Drop, rebalance.Done}[a.rng.IntN(5)]
	r := rebalance.Request{Move: max(1, a.maps["a"].State.Move.Number()-1+a.rng.IntN(3)), Do: do}
	_ = a.send(rebalance.Group{Name: names[a.rng.IntN(len(names))]}, r)
}

// get reads key from the group that serves it.
func (a actor) get(key string) (string, kv.Item) {
	for {
		a.pause()
		servers := a.serversOf(key)
		require.LessOrEqual(a.t, len(servers), 1, "%v serve %q", servers, key)
		switch {
		case len(servers) == 0:
			a.finish()
		case a.maps[servers[0]].Open.InTheWay(twophase.Write(key)) != nil:
			a.settle(servers[0])
		default:
			return servers[0], a.maps[servers[0]].Get(key)
		}
	}
}

// writer reads a plain key and then writes it at the same group, which may have lost it by then.
func (a actor) writer() {
	key := a.letter() + "w"
	group, it := a.get(key)
	require.Equal(a.t, a.acked[key].Version, it.Version, "%s was acknowledged at version %d, but a read finds version %d", key, a.acked[key].Version, it.Version)
	require.Equal(a.t, a.acked[key].Value, it.Value, "%s was acknowledged as %q, but a read finds %q", key, a.acked[key].Value, it.Value)

	a.pause()
	c := kv.Put(key, fmt.Append(nil, a.rng.Uint32()))
	if a.rng.IntN(3) == 0 {
		c = kv.Delete(key)
	}
	r := a.apply(group, c)
	if r.Status != kv.Done {
		return
	}

	require.Greater(a.t, r.Version, a.highest[key], "%s has had version %d, and a later write gets %d", key, a.highest[key], r.Version)
	a.highest[key] = r.Version
	a.acked[key] = kv.Item{Value: c.Value, Version: r.Version}
	if c.Op == kv.OpDelete {
		delete(a.acked, key)
	}
}

// add reads an account and returns its group and the part that adds to it.
func (a actor) add(key string, amount int) (string, *mvcc.Txn) {
	group, it := a.get(key)
	n, _ := strconv.Atoi(string(it.Value))
	return group, &mvcc.Txn{If: map[string]kv.Version{key: it.Version}, Put: map[string]mvcc.Value{key: fmt.Append(nil, n+amount)}}
}

// transfer moves money between two groups.
func (a actor) transfer() {
	primary, debit := a.add(a.letter(), -1)
	other, credit := a.add(a.letter(), +1)
	if primary >= other {
		return
	}

	id := fmt.Sprint(a.rng.Uint64())
	if a.part(other, twophase.Request{ID: id, Do: twophase.Prepare, Primary: primary, Txn: credit}) == kv.Done &&
		a.part(primary, twophase.Request{ID: id, Do: twophase.Commit, Txn: debit}) == kv.Done {
		a.part(other, twophase.Request{ID: id, Do: twophase.Commit})
	}
}

// audit checks that no money and no key has been lost or left behind.
func (a actor) audit() {
	a.finish()
	sum, stored := 0, 0
	for _, key := range letters {
		_, it := a.get(string(key))
		n, _ := strconv.Atoi(string(it.Value))
		sum += n
	}
	for _, m := range a.maps {
		stored += m.Len()
		require.Empty(a.t, m.InTransit(), "every move is over, but keys are still in transit")
	}
	require.Equal(a.t, 100*len(letters), sum, "money was made or lost")
	require.Equal(a.t, len(letters)+len(a.acked), stored, "a key is lost, or stored in two groups")
}

// task is a job that actors do again and again.
type task struct {
	job    func(actor)
	next   func() (struct{}, bool) // nil while nobody does it
	stop   func()
	asleep int // the turn until which its actor is paused
}

func (w *world) start(k *task) {
	k.next, k.stop = iter.Pull(func(yield func(struct{}) bool) {
		defer func() {
			if r := recover(); r != nil && r != (death{}) {
				panic(r)
			}
		}()
		k.job(actor{w, yield})
	})
}

// turn lets something happen to a task.
func (w *world) turn(now int, k *task) {
	switch {
	case k.asleep > now:
	case k.next == nil:
		w.start(k)
	case w.rng.IntN(80) == 0:
		k.stop()
		k.next = nil
	case w.rng.IntN(80) == 0:
		k.asleep = now + w.rng.IntN(600)
	case w.rng.IntN(100) == 0:
		w.restart(names[w.rng.IntN(len(names))])
	default:
		if _, more := k.next(); !more {
			k.next = nil
		}
	}
}

// play plays one seed and returns the number of moves.
func play(t *testing.T, seed uint64) int {
	w := &world{newStore(t, "", "c", "f"), rand.New(rand.NewPCG(seed, 1)), map[string]kv.Item{}, map[string]kv.Version{}}
	for _, key := range letters {
		w.put(string(key), "100")
	}

	var tasks []*task
	for _, job := range []func(actor){actor.mover, actor.mover, actor.meddler, actor.writer, actor.writer, actor.transfer, actor.transfer} {
		tasks = append(tasks, &task{job: job, stop: func() {}})
	}
	for now := range 2000 {
		w.turn(now, tasks[w.rng.IntN(len(tasks))])
	}
	for _, k := range tasks {
		k.stop()
	}

	turns := 0
	actor{w, func(struct{}) bool { turns++; require.Less(t, turns, 5000, "it never ends"); return true }}.audit()
	return w.maps["a"].State.ShardMap.Number
}

func TestSplitPointsMoveWhileActorsDie(t *testing.T) {
	seeds := 300
	if !slow.Full() {
		seeds = 40
	}

	moves := 0
	for seed := range seeds {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) { moves += play(t, uint64(seed)) })
	}
	t.Log(moves, "moves")
	require.Greater(t, moves, 3*seeds)
}

// part logs a part of a transaction across groups.
func (s *store) part(group string, p twophase.Request) kv.Status {
	return s.change(group, p.Record()).Status
}
