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

// letters holds the names of the bank accounts, one letter each. Movers also choose their split points from them.
const letters = "abcdefgh"

// world is the state of one seeded simulation: the groups, and the writes that they have acknowledged. Actors
// run in it one at a time, and may be killed or paused between any two requests.
type world struct {
	*store
	rng     *rand.Rand
	acked   map[string]kv.Item    // the last acknowledged write of each existing key of actor.writer
	highest map[string]kv.Version // the highest version that each of those keys has had
}

// actor is a simulated client or mover, run as a coroutine. It also does the work that servers would do for
// its requests.
type actor struct {
	*world
	yield func(struct{}) bool
}

// death is the panic value that unwinds an actor when it is killed.
type death struct{}

// pause yields to the scheduler, so that other actors can run.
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

// settle commits or aborts each prepared transaction of a group, according to the outcome at its primary.
func (a actor) settle(group string) {
	for _, p := range slices.Clone(a.maps[group].Open) {
		do := twophase.Abort
		if a.part(p.Primary, twophase.Request{ID: p.ID, Do: twophase.Abort}) == kv.Conflict {
			do = twophase.Commit
		}
		a.part(group, twophase.Request{ID: p.ID, Do: do})
	}
}

// send handles a phase of a move as a server would: it checks the phase, and logs it until it is no longer deferred.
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

// finish finishes moves until none is in progress. It loops because another mover may plan one whenever this
// actor yields.
func (a actor) finish() {
	for a.maps["a"].State.Moving() {
		require.NoError(a.t, rebalance.Finish(a.maps["a"].State.Move, a.send))
	}
}

// mover moves a random split point, or adds group d.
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

// meddler sends a random phase to a random group. Most are refused, and none may lose or duplicate a key.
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

// writer reads a key that is not a bank account, and then writes it at the same group, although the key may
// have moved by then.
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

// add reads an account, and returns its group and a transaction that adds amount to it.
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

// task is a job that the simulation restarts with a new actor whenever it ends or is killed.
type task struct {
	job    func(actor)
	next   func() (struct{}, bool) // resumes the actor; nil while there is none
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

// turn advances a task by one step. Usually it starts or resumes the task's actor. At random, it kills or
// pauses the actor, or restarts a group.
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

// play runs the simulation with one seed, and returns the number of moves.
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

// part applies a two-phase commit request at a group.
func (s *store) part(group string, p twophase.Request) kv.Status {
	return s.change(group, p.Record()).Status
}
