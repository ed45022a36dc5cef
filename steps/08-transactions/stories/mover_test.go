package stories_test

import (
	"errors"
	"fmt"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/mvcc"
	"zeyrho/steps/08-transactions/shards/rebalance"
	"zeyrho/steps/08-transactions/twophase"
)

func (w *world) shardMap() rebalance.ShardMap { return w.groups["a"].m.State.ShardMap }

// move plans a move of a split point, and sends all its phases. If client is not "", that client is told
// whether the move has finished.
func (w *world) move(client, group, from string) error {
	before := w.shardMap().Number
	if err := w.plan(group, from); err != nil {
		return err
	}
	if err := w.carryOn("finish"); err != nil || client == "" {
		return err
	}

	hasEnded := w.shardMap().Number > before && !w.groups["a"].m.State.Moving()
	if hasEnded {
		w.story.Answer(client, "ok")
	} else {
		w.story.Answer(client, "error: the move has not finished")
	}
	return nil
}

// plan sends the plan of a move after which a group begins at from.
func (w *world) plan(group, from string) error {
	sm := w.shardMap()
	if _, known := sm.Named(group); !known {
		return misread("the shard map has no such group")
	}
	_ = w.sendPhase(sm.Groups[0], rebalance.Request{Move: sm.Number + 1, Do: rebalance.Plan, Group: group, From: from}) // sendPhase shows errors
	return nil
}

// carryOn sends one phase of the latest move, or all of them if verb is "finish".
func (w *world) carryOn(verb string) error {
	m := w.groups["a"].m.State.Move
	if m.Number() == 0 {
		return errors.New("no move is planned")
	}
	if verb == "finish" {
		if err := rebalance.Finish(m, w.sendPhase); err != nil {
			w.story.Show("the mover gives up: %v", err)
		}
		return nil
	}
	phase := rebalance.Phase(verb)
	_ = w.sendPhase(m.Where(phase), rebalance.Request{Move: m.Number(), Do: phase}) // sendPhase shows any error in the story
	return nil
}

// sendPhase makes a group check a phase and log it. Any fault that the script has set up happens between the
// check and the logging.
func (w *world) sendPhase(to rebalance.Group, r rebalance.Request) error {
	g := w.groups[to.Name]
	entry, err := rebalance.Check(g.m.State, r, w.ask)
	if err != nil {
		w.story.Show("%s: %v", g.name, err)
		return err
	}

	_, err = w.network.send(request{string(r.Do), g.name}, func() (kv.Version, error) { return g.logPhase(entry) })
	return err
}

// ask is a rebalance.Ask.
func (w *world) ask(g rebalance.Group, withItems bool) (rebalance.Report, error) {
	m := w.groups[g.Name].m
	report := rebalance.Report{State: m.State}
	if withItems {
		report.Items = m.InTransit()
	}
	return report, nil
}

// logPhase logs e. If a prepared transaction defers it, logPhase settles that transaction and logs e again.
func (g *group) logPhase(e rebalance.Entry) (kv.Version, error) {
	for range maxTries {
		r := g.apply(e.Record())
		g.log = append(g.log, logged{title: string(e.Do), result: r})
		g.show("%s of move %d: %s%s", e.Do, e.Move.Number(), outcome(r), g.contents())
		if r.Status == kv.Conflict {
			return 0, rebalance.ErrTooLate
		}
		if !twophase.WasDeferred(r) {
			return r.Version, nil
		}
		everything := mvcc.Txn{Ranges: []mvcc.Range{{}}}
		if err := g.settle(everything); err != nil {
			return 0, err
		}
	}
	return 0, errors.New("the phase is deferred again and again")
}

// contents lists the group's keys, each after a semicolon.
func (g *group) contents() (text string) {
	for _, it := range twophase.Scan(g.m, kv.Range{}).Items {
		text += fmt.Sprintf("; %s = %s", it.Key, it.Value)
	}
	for _, it := range g.m.InTransit() {
		text += fmt.Sprintf("; %s = %s in transit", it.Key, it.Value)
	}
	return text
}
