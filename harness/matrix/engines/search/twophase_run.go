package search

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/06-catchup/tree"
	"zeyrho/steps/08-transactions/mvcc"
	"zeyrho/steps/08-transactions/shards/partition"
	"zeyrho/steps/08-transactions/twophase"
	"zeyrho/steps/08-transactions/twophase/coordinator"
	"zeyrho/steps/08-transactions/txn"
)

// twoPhaseRun is a twoPhaseCase in progress. Its clients and its groups' maps are the real code of
// step 08.
type twoPhaseRun struct {
	*twoPhaseCase
	groups    [2]*twophase.Map
	next      [3]int            // the group that each client asks next, or -1
	told      [2]string         // the outcome of each transaction, as its client heard it
	names     map[string]string // names of transactions, by ID
	dead      bool              // whether the clients have died
	narrative strings.Builder
	lines     int
}

var borders = partition.Groups{{Name: "a"}, {Name: "b", From: "b"}}

// The outcomes that a client can be told.
const (
	done    = "has happened"
	refused = "has not happened"
)

// take delivers the requests in this order. Then the clients die, and somebody else settles the
// transactions that are still prepared.
func (o *order) take() *twoPhaseRun {
	p := &twoPhaseRun{twoPhaseCase: o.twoPhaseCase, names: map[string]string{}}
	for i, g := range borders {
		p.groups[i] = twophase.NewMap(tree.New())
		p.groups[i].Apply(kv.Entry{Version: 1, Command: kv.Put(g.Name, fmt.Append(nil, o.has))})
	}
	var next [3]func() (int, bool)
	for who := range next {
		var stop func()
		next[who], stop = iter.Pull(func(yield func(int) bool) {
			turn := func(group int) bool { return !p.dead && yield(group) }
			if who < 2 {
				p.transact(who, turn)
			} else {
				p.hurry(turn)
			}
		})
		defer stop()
	}
	for _, who := range append([]int{0, 1, 2}, o.turns...) { // first run each client up to its first request
		group, more := next[who]()
		if p.next[who] = group; !more {
			p.next[who] = -1
		}
	}
	p.dead = true
	if len(p.groups[1].Open) > 0 {
		p.narrative.WriteString("Then both clients die, and somebody else needs b:\n")
	}
	for _, left := range slices.Clone(p.groups[1].Open) {
		p.settle(left.ID, func(int) bool { return true })
	}
	return p
}

// transact runs a client with a transaction. Before each request it waits for its turn, which never
// comes if it is dead.
func (p *twoPhaseRun) transact(who int, turn func(group int) bool) {
	all, err := partition.NewClient(borders, func(g partition.Group) (partition.Remote, error) {
		return way{p: p, group: slices.Index(borders, g), who: p.name(who), turn: turn}, nil
	})
	x := txn.Begin(all, txn.Serializable)
	for i, g := range borders {
		_, bad := x.Get(context.Background(), g.Name)
		if add := p.adds[who][i]; add != 0 && bad == nil {
			_, bad = x.Do(context.Background(), kv.Put(g.Name, fmt.Append(nil, p.has+add)))
		}
		err = errors.Join(err, bad)
	}
	if err == nil {
		_, err = x.Commit(context.Background())
	}
	switch {
	case p.dead:
	case err == nil:
		p.told[who] = done
	default:
		p.told[who] = refused
	}
}

// hurry runs a client that needs b and presumes that anybody who has prepared there is dead.
func (p *twoPhaseRun) hurry(turn func(group int) bool) {
	for range 2 {
		if !turn(1) {
			return
		}
		p.tell("somebody else needs b and has no patience.")
		if open := p.groups[1].Open; len(open) > 0 {
			p.settle(open[0].ID, turn)
		}
	}
}

func (p *twoPhaseRun) settle(id string, turn func(int) bool) {
	to := func(group int) way { return way{p: p, group: group, who: "somebody else", turn: turn} }
	_ = coordinator.Settle(context.Background(), to(0), to(1), id) // if it fails, it stays prepared
}

// judge returns the promise that is broken, or nil.
func (p *twoPhaseRun) judge() *Broken {
	if open := p.groups[1].Open; len(open) > 0 {
		return &Broken{free, "b is still held for " + p.names[open[0].ID]}
	}
	a, b := string(p.groups[0].Get("a").Value), string(p.groups[1].Get("b").Value)
	is := func(adds [2]int) bool { return a == fmt.Sprint(p.has+adds[0]) && b == fmt.Sprint(p.has+adds[1]) }
	if !is([2]int{}) && !slices.ContainsFunc(p.adds[:], is) {
		return &Broken{p.promise, fmt.Sprintf("that is broken, because a is %s and b is %s", a, b)}
	}
	for i, told := range p.told {
		if told != "" && is(p.adds[i]) != (told == done) {
			return &Broken{honest, fmt.Sprintf("%s was told that it %s, but a is %s and b is %s", p.name(i), told, a, b)}
		}
	}
	return nil
}

func (p *twoPhaseRun) name(who int) string {
	return [...]string{"the first ", "the second "}[who] + p.who
}

// tell adds a sentence to the narrative.
func (p *twoPhaseRun) tell(text string) {
	number := "  "
	if !p.dead {
		p.lines++
		number = fmt.Sprintf("%d.", p.lines)
	}
	fmt.Fprintf(&p.narrative, "%s %s%s\n", number, strings.ToUpper(text[:1]), text[1:])
}

// way is how a client reaches a group.
type way struct {
	partition.Remote // nil; its other methods are never called
	p                *twoPhaseRun
	group            int
	who              string
	turn             func(group int) bool
}

// wants holds, for each request, its wording and the word that goes before the name of another
// client's transaction.
var wants = map[twophase.Action][2]string{
	twophase.Prepare: {"asks %s to prepare", ""},
	twophase.Commit:  {"asks %s to commit", " for "},
	twophase.Abort:   {"asks %s to abort", " for "},
	twophase.Forget:  {"tells %s to forget what it knows", " of "},
}

// Post implements coordinator.Poster.
func (w way) Post(_ context.Context, _ string, what any) (kv.Version, error) {
	text, _ := json.Marshal(what) // a part always has a JSON form
	part, err := twophase.Parse(text)
	if err != nil {
		return 0, err
	}
	part.Numbered = true // as the step's clients send it
	for range 3 {
		if !w.turn(w.group) {
			return 0, kv.ErrUnknown
		}
		if part.Do == twophase.Prepare {
			w.p.names[part.ID] = w.who
		}
		m := w.p.groups[w.group]
		r, err := m.Change(m.Applied()+1, part.Record())
		w.tell(part, r.Status)
		switch {
		case r.Status == kv.Conflict:
			return 0, new(mvcc.Conflict)
		case r.Status != 0 || err != nil:
			return r.Version, err
		}
	}
	return 0, errors.New("held for too long") // so it has not happened
}

func (w way) tell(part twophase.Request, answer kv.Status) {
	want := wants[part.Do]
	text := w.who + " " + fmt.Sprintf(want[0], borders[w.group].Name)
	if whose := w.p.names[part.ID]; whose != w.who {
		text += want[1] + whose
	}
	w.p.tell(text + map[kv.Status]string{0: ": “not now”.", kv.Done: ": “yes”.", kv.Conflict: ": “too late”."}[answer])
}

// ReadSnapshot implements txn.Store.
func (w way) ReadSnapshot() txn.ReadSnapshot { return readSnapshot{m: w.p.groups[w.group]} }

// readSnapshot is a group as it is now. That is enough, because all reads come before any write.
type readSnapshot struct {
	txn.ReadSnapshot // also nil
	m                *twophase.Map
}

func (now readSnapshot) Get(_ context.Context, key string) (kv.Item, error) {
	return now.m.Get(key), nil
}
