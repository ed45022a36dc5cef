package audit

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"zeyrho/harness/rig/limits"
	"zeyrho/harness/util/unexported"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/06-catchup/tree"
	"zeyrho/steps/08-transactions/mvcc"
	"zeyrho/steps/08-transactions/shards/rebalance"
	"zeyrho/steps/08-transactions/twophase"
)

// hidden is the first of the keys that no client sees.
const hidden = "\xff"

// transactions checks the invariants of the three maps of step 08, whenever the map has changed.
func transactions(r *node.Replica) func() error {
	var m *rebalance.Map
	var checked kv.Version
	var written int
	return func() error {
		if r.Machine == nil {
			return nil
		}
		now, _ := r.Machine.Map.(*rebalance.Map)
		if now == nil || now == m && now.Applied() == checked {
			return nil
		}
		m, checked = now, now.Applied()

		if err := readSnapshots(m.Map.Map, &written); err != nil {
			return err
		}
		if err := index(m.Map); err != nil {
			return err
		}
		if err := locked(m.Map); err != nil {
			return err
		}
		return share(m)
	}
}

// readSnapshots checks that they are in order, and that none has outstayed the limit. It does so
// whenever more has been written than before, which it updates.
func readSnapshots(m *mvcc.Map, before *int) error {
	const invariant = "read snapshots are bounded"
	kept, written := unexported.Field(m, "snapshots"), *unexported.Pointer[int](m, "bytesWritten")
	if written == *before {
		return nil
	}
	*before = written
	if kept.Len() == 0 {
		return nil
	}

	oldest := *unexported.Pointer[int](kept.Index(0), "bytesWritten")
	newest := *unexported.Pointer[int](kept.Index(kept.Len()-1), "bytesWritten")
	most, known := limits.Now("mvcc.maxWritten")

	switch {
	case oldest > newest:
		return breach(invariant, "keeps its read snapshots in the wrong order: the first is younger than the last")
	case known && written-oldest > most:
		return breach(invariant, "keeps a read snapshot although %d bytes have been written since; the limit is %d", written-oldest, most)
	}
	return nil
}

// index checks that the list of prepared transactions and their locks follow from the records.
func index(m *twophase.Map) error {
	const invariant = "locks follow from the records"
	recorded := twophase.PreparedIn(m.Map.Map) // the bare tree has no index, so this reads the records
	for _, p := range recorded {
		if found, ok := m.Find(p.ID); !ok || found.ID != p.ID {
			return breach(invariant, "has recorded that %s is prepared, but cannot find it among its prepared transactions", p.ID)
		}
	}
	for _, p := range m.Open {
		if !recorded.Has(p.ID) {
			return breach(invariant, "counts %s as prepared, but has no such record", p.ID)
		}
	}

	locks := twophase.LocksIn(m)
	for _, kind := range []string{"shared", "exclusive"} {
		if len(recorded) == 0 && !unexported.Field(&locks, kind+".root").IsZero() {
			return breach(invariant, "still has %s locks, although no transaction is prepared", kind)
		}
	}
	return nil
}

// locked checks that the keys of a prepared transaction are its alone, and have not changed.
func locked(m *twophase.Map) error {
	const invariant = "prepared keys do not change"
	locks := twophase.LocksIn(m)
	for _, p := range m.Open {
		t, since := p.Share(), m.Get(hidden+p.ID).Version
		for holder := range locks.Holders(t) {
			if holder != p.ID {
				return breach(invariant, "has prepared both %s and %s, although one writes a key that the other needs", p.ID, holder)
			}
		}

		for _, key := range slices.Concat(slices.Sorted(maps.Keys(t.If)), slices.Sorted(maps.Keys(t.Put)), t.Delete) {
			if !locks.Block(twophase.Write(key)) {
				return breach(invariant, "has prepared %s, but has not locked its key %q", p.ID, key)
			}
			if v := m.Get(key).Version; v > since {
				return breach(invariant, "prepared %s at version %d, but has written its key %q at version %d", p.ID, since, key, v)
			}
		}
	}
	return nil
}

// share checks the invariants of rebalance.Map.
func share(m *rebalance.Map) error {
	keys, s := m.Map.Map.Map, m.State
	if !s.Joined() && !keys.Get(hidden).Exists() {
		return nil
	}
	if text, _ := json.Marshal(s); !bytes.Equal(text, keys.Get(hidden).Value) { // a state always has a JSON form
		return breach("the state is in the map", "acts on another state of its group than a snapshot would have: %s", otherField(text, keys.Get(hidden).Value))
	}

	for _, it := range m.InTransit() {
		if s.Frozen && twophase.LocksIn(m.Map).Block(twophase.Write(it.Key)) {
			return breach("frozen keys are not locked", "has frozen %q, although a prepared transaction holds it", it.Key)
		}
	}
	return ownKeys(keys, s)
}

// otherField describes the first field in which two states differ, given as JSON.
func otherField(inMemory, stored []byte) string {
	var a, b map[string]json.RawMessage
	_, _ = json.Unmarshal(inMemory, &a), json.Unmarshal(stored, &b) // what is not JSON has no fields
	for _, name := range slices.Concat(slices.Sorted(maps.Keys(a)), slices.Sorted(maps.Keys(b))) {
		if !bytes.Equal(a[name], b[name]) {
			return fmt.Sprintf("%q is %s in memory, but %s in the map", name, cmp.Or(string(a[name]), "not set"), cmp.Or(string(b[name]), "not set"))
		}
	}
	return "the fields come in another order"
}

// ownKeys checks that every visible key belongs to the group, and is older than the next entry.
func ownKeys(keys *tree.Map, s rebalance.State) error {
	own := s.ShardMap.Share(s.Group)
	for it := range keys.From("") {
		switch {
		case it.Key >= hidden:
			return nil
		case !own.Holds(it.Key):
			return breach("a group has only its own keys", "has the key %q, although its key range is %v", it.Key, own)
		case it.Version > keys.Applied():
			return breach("versions only grow", "has %q at version %d, but its own versions have only reached %d", it.Key, it.Version, keys.Applied())
		}
	}
	return nil
}
