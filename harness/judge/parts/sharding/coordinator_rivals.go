package sharding

import (
	"fmt"
	"slices"

	"zeyrho/harness/judge/requests"
)

// This file holds whatever else may want a transaction's keys.

type rivalKind string

const (
	noRival        rivalKind = ""
	rivalGet       rivalKind = "a get"
	rivalList      rivalKind = "a list"
	rivalPut       rivalKind = "a put"
	rivalDelete    rivalKind = "a delete"
	rivalLocalTxn  rivalKind = "a transaction at the group"
	rivalGlobalTxn rivalKind = "a transaction across groups"
	rivalRetry     rivalKind = "a retry"
	rivalNext      rivalKind = "the session's next transaction"
	rivalMove      rivalKind = "a move"
	rivalGather    rivalKind = "a move of all its shards to one group"
)

// rivalsByEntrance puts together the kinds that look alike to a group with a lock.
var rivalsByEntrance = [][]rivalKind{
	{rivalGet}, {rivalList}, {rivalPut}, {rivalDelete}, {rivalLocalTxn},
	{rivalGlobalTxn, rivalRetry, rivalNext}, // a part
	{rivalMove, rivalGather},                // a freeze
}

type rival struct {
	kind rivalKind
	form requests.Form // the zero value if the kind says it all
}

// everyRival returns the rivals for one key.
func everyRival() []rival {
	kindOfVerb := map[requests.Verb]rivalKind{requests.Get: rivalGet, requests.List: rivalList, requests.Put: rivalPut, requests.Delete: rivalDelete}
	all := []rival{{kind: rivalRetry}, {kind: rivalNext}, {kind: rivalMove}}
	for _, form := range requests.All(requests.Features{Sessions: true, Txns: true}) {
		if !form.InTxn {
			all = append(all, rival{kindOfVerb[form.Verb], form})
			continue
		}
		all = append(all, rival{rivalLocalTxn, form})
		if form.InSession { // so that it can be sent until its outcome is known
			all = append(all, rival{rivalGlobalTxn, form})
		}
	}
	return all
}

func (r rival) String() string {
	switch {
	case r.form == requests.Form{}:
		return string(r.kind)
	case r.kind == rivalGlobalTxn:
		return fmt.Sprintf("“%s” at the shard map", r.form)
	}
	return fmt.Sprintf("“%s”", r.form)
}

func (r rival) movesShards() bool { return r.kind == rivalMove || r.kind == rivalGather }

// changesKeyOf reports whether r changes a key that has been set up for a role, unless that very key is locked.
func (r rival) changesKeyOf(role keyRole) bool {
	switch {
	case r.kind == rivalGlobalTxn:
		return false
	case role.needsAbsentKey():
		return r.form.Verb == requests.Put && r.form.Condition != requests.IfVersion
	}
	return (r.form.Verb == requests.Put || r.form.Verb == requests.Delete) && r.form.Condition != requests.IfAbsent
}

// sendRival lets the rival try its key once, while a message is held. It need not get through, or even get an answer,
// since a coordinator that is only slow may keep its locks.
func (t *trial) sendRival() {
	switch t.rival.kind {
	case noRival:
		return
	case rivalMove:
		asked := t.beginMove(t.shards[t.group], t.groups[nextGroup(t.group)])
		t.Within(usualTimeout, asked.isAnswered)
	case rivalGlobalTxn, rivalRetry, rivalNext:
		sent := t.send(t.rivalTxn(t.rival, t.group))
		t.Within(usualTimeout, sent.isAnswered)
	default:
		t.askGroup(t.rival.form, t.group)
	}
	t.peek() // if the transaction has not happened yet, it can no longer claim to have come before its rival
}

// insistWithRivals lets rivals of the case's kind ask for the key in each group, until they get through. The forms of
// that kind take turns.
func (t *trial) insistWithRivals() {
	rivals := slices.DeleteFunc(everyRival(), func(r rival) bool { return r.kind != t.rival.kind })
	for i := range t.groups {
		key, turn := (t.group+i)%len(t.groups), t.number*len(t.groups)+i
		switch t.rival.kind {
		case rivalMove:
			t.move(t.shards[key], t.groups[nextGroup(key)])
		case rivalGather:
			t.move(t.shards[key], t.groups[t.group])
		case rivalGlobalTxn, rivalRetry, rivalNext:
			t.insist(t.rivalTxn(rivals[turn%len(rivals)], key))
		default:
			t.insistAtGroup(rivals[turn%len(rivals)].form, key)
		}
	}
}

// rivalTxn returns the transaction of a rival that goes to the shard map.
func (t *trial) rivalTxn(r rival, key int) *clientTxn {
	switch r.kind {
	case rivalRetry:
		return t.main
	case rivalNext:
		next := t.newTxn(map[int]requests.Form{key: plainPut})
		t.main.later = append(t.main.later, next)
		next.setSession(t.sessionName, "s", 1+len(t.main.later))
		return next
	}
	txn := t.newTxn(map[int]requests.Form{key: r.form, nextGroup(key): plainPut})
	txn.setSession(t.openSession(t.shardMap), fmt.Sprint("r", txn.index), 1)
	return txn
}

func nextGroup(group int) int { return (group + 1) % len(groupNames) }
