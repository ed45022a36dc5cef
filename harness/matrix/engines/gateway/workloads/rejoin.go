package workloads

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/server"
	"zeyrho/steps/08-transactions/shards/rebalance"
)

// In the drills of this file, a group has another past than the rest of the store. It must stop
// serving the disputed keys as soon as it hears from the others, and serve the rest. When it rejoins,
// it must delete no value.

// restoreCopy runs a move, after which its giver or its taker goes back to a copy of its disk.
func (d *moveDrill) restoreCopy() { d.run(d.forgetMove) }

func (d *moveDrill) forgetMove() {
	early := moveSteps[:d.world.Rand.IntN(2)] // the steps that the copy knows of
	g := d.move.Where(pick(d.world.Rand, rebalance.Freeze, rebalance.Take))
	must(d.send(early...))
	d.tell("the disk of %s is copied", g.Name)
	restore, old := d.world.Backup(g.Name), maps.Clone(d.truth)
	must(d.finish())
	must(errors.Join(d.rewrite(d.move.Span.From), d.goBack(g, restore)))

	d.planInVain(d.move.ShardMap, fmt.Sprintf("%s has forgotten move %d", g.Name, d.move.Number()))
	frozen := g.Name == d.move.Source && len(early) > 0
	if frozen && g.Name == d.move.ShardMap.Groups[0].Name {
		d.dispute(g, nil) // no other group knows of its later steps, so it needs no help
		return
	}
	if !frozen { // otherwise the drop is due, and would leave nothing to dispute
		d.sendAgain()
	}
	moved := d.keysWhere(d.move.Span.Holds)
	strays := moved
	if g.Name == d.move.Destination {
		strays = nil
		maps.DeleteFunc(d.truth, func(key string, _ kv.Item) bool { return d.move.Span.Holds(key) }) // lost with the disk
	}
	d.dispute(g, moved)
	d.rejoin(g, strays, old)
}

// sendAgain sends every step of the latest move. Whether it is refused or not, it must do no harm.
func (d *moveDrill) sendAgain() {
	d.tell("a mover sends all steps again")
	for _, step := range moveSteps {
		_ = wrongStep{rebalance.Request{Move: d.move.Number(), Do: step}, d.move.Where(step)}.send(d.ctx, d.world)
	}
}

// goBack starts g on the copy of its disk.
func (d *moveDrill) goBack(g rebalance.Group, restore func() error) error {
	d.tell("%s is started on that copy", g.Name)
	err := restore()
	d.dial() // g may have forgotten the sessions
	return err
}

// dispute lets the groups hear from each other. Then g must refuse the disputed keys, and all other
// keys must be served.
func (d *moveDrill) dispute(g rebalance.Group, disputed []string) {
	must(errors.Join(d.hearOthers(), d.expectRefused(g, disputed)))
	must(d.compare(d.keysWhere(func(key string) bool { return !slices.Contains(disputed, key) })...))
}

func (d *moveDrill) hearOthers() error {
	d.tell("the groups hear from each other")
	err := d.world.CompareGroups()
	d.world.ExpectOneServer(d.keys)
	return err
}

// expectRefused returns an error unless g neither reads nor writes the disputed keys.
func (d *moveDrill) expectRefused(g rebalance.Group, disputed []string) error {
	for _, key := range disputed {
		for _, method := range []string{"GET", "PUT"} {
			q := byHand{request: method + " /kv/" + key, want: "500 " + string(server.CodeFailed)}
			if got, _ := q.send(d.world, g.At); got != q.want {
				return fmt.Errorf("%q is disputed, but %s at %s got %q; expected %q", key, q.request, g.At, got, q.want)
			}
		}
	}
	return nil
}

// rejoin tells g to rejoin. It must set aside exactly the keys in strays, as they are in old.
func (d *moveDrill) rejoin(g rebalance.Group, strays []string, old map[string]kv.Item) {
	d.tell("rejoin %s", g.Name)
	_, err := d.groupClients[g.Name].Post(d.ctx, "/rejoin", map[string]string{"group": g.Name})
	must(err)
	must(d.hearOthers())

	var got, want []string
	for _, it := range d.listAside(g) {
		got = append(got, fmt.Sprintf("%s=%s at version %d", it.Key, it.Value, it.Version))
	}
	for _, key := range strays {
		want = append(want, fmt.Sprintf("%s=%s at version %d", key, old[key].Value, old[key].Version))
	}
	need(slices.Equal(got, want), "%s has quarantined %q, but the keys that it did not own were %q", g.Name, got, want)
}

// listAside returns the keys that g has set aside. It must have no warning.
func (d *moveDrill) listAside(g rebalance.Group) (all []rebalance.Item) {
	for more := true; more && len(all) <= len(d.keys); {
		got, _ := byHand{request: fmt.Sprint("GET /layout/aside?skip=", len(all))}.send(d.world, g.At)
		text, ok := strings.CutPrefix(got, "200 ")
		var page rebalance.Report
		need(ok && json.Unmarshal([]byte(text), &page) == nil, "GET /layout/aside at %s got %.200q", g.Name, got)
		need(page.Warning() == "", "it still warns: %s", page.Warning())
		need(len(page.Items) <= rebalance.MaxKeys, "GET /layout/aside lists %d keys at once, but MaxKeys is %d", len(page.Items), rebalance.MaxKeys)
		all, more = append(all, page.Items...), len(page.Items) > 0
	}
	return all
}

// mixStores founds another store, and starts its second group on a disk of the first store.
func (d *moveDrill) mixStores() {
	w := d.world
	a, b := rebalance.Group(w.Groups[0]), rebalance.Group(w.Groups[1])
	d.narrative = nil
	d.tell("%s has %v, and its disk is copied", b.Name, d.move.ShardMap.Share(b.Name))
	restore, old, had := w.Backup(b.Name), d.truth, d.move.ShardMap.Share(b.Name).Holds

	d.tell("all groups start on empty disks")
	w.Refound()
	d.truth = map[string]kv.Item{}
	d.dial()
	must(errors.Join(d.rewrite(d.keys...), d.goBack(b, restore)))
	d.planInVain(rebalance.ShardMap{Groups: []rebalance.Group{a, b}}, b.Name+" belongs to a different store")

	due := rebalance.Span{From: b.From}.Holds
	disputed := d.keysWhere(func(key string) bool { return had(key) != due(key) })
	strays := d.keysWhere(func(key string) bool { return had(key) && !due(key) })
	must(errors.Join(d.hearOthers(), d.expectRefused(b, disputed), firstViolation(func() { d.rejoin(b, strays, old) })))

	for _, key := range d.keysWhere(due) {
		d.truth[key] = old[key]
		if !had(key) {
			delete(d.truth, key)
		}
	}
	must(errors.Join(d.compare(d.keys...), d.rewrite(d.keys...)))
}
