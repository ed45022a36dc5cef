package node_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/script"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/04-journal/disk"
	"zeyrho/steps/04-journal/journal"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/node"
)

func open(d disk.Disk) (*node.Replica, error) {
	return node.Open(node.NewLoop(), 1, d, node.Config{
		Journal: journal.Config{SegmentSize: 300}, NewMap: func() machine.Map { return kv.NewMap() },
	})
}

// state is what a node must not forget.
type state struct {
	disk  uint64
	term  node.Term
	leads bool
	torn  bool // whether its log is torn
	log   []node.Entry
}

func stateOf(t *testing.T, r *node.Replica) state {
	log, err := r.Log.From(1, 1<<30)
	require.NoError(t, err)
	require.Len(t, log, int(r.Log.Last().Index))
	return state{r.Disk, r.Term, r.Leads, r.Torn, slices.Clone(log)}
}

// life is what a node does in its turns: it leads, is replaced, cuts off the entries that the new
// leader lacks, leads again, and cuts off more than one file.
var life = []func(r *node.Replica){
	func(r *node.Replica) { lead(r, 1); r.Torn = false; write(r, 3) },
	func(r *node.Replica) { write(r, 4) },
	func(r *node.Replica) { lead(r, 2); r.Rewind(5); write(r, 1) },
	func(r *node.Replica) { r.Rewind(4) },
	func(r *node.Replica) { lead(r, 1); write(r, 9) },
	func(r *node.Replica) { lead(r, 3); r.Rewind(2); write(r, 2) },
}

func lead(r *node.Replica, id node.ID) { r.Term, r.Leads = r.Term.Next(id), id == r.Self }

func write(r *node.Replica, n int) {
	for range n {
		r.Log.Append(r.Term, fmt.Appendf(nil, "entry %d of %v, and some more to fill a file", r.Log.Last().Index+1, r.Term))
	}
}

// Whenever the power fails, and whatever is left of the unsynced writes, the next start finds what
// the last sync made safe, or a part of what came after it.
func TestThePowerMayGoAtAnyMoment(t *testing.T) {
	for name, fate := range map[string]script.Fate{"lost": script.Lost, "kept": script.Kept, "torn": script.Torn} {
		for at, survived := 1, false; !survived; at++ {
			d := script.NewMemory()
			d.DieAt(at)
			var safe, next state
			r, err := open(d)
			for i := 0; err == nil && i < len(life); i++ {
				life[i](r)
				next = stateOf(t, r)
				if err = r.Sync(); err == nil {
					safe = next
				}
			}
			survived = err == nil

			what := fmt.Sprintf("the power failed at operation %d; unsynced data is %s", at, name)
			d = d.After(fate)
			r, err = open(d)
			require.NoError(t, err, what)
			found := stateOf(t, r)
			requireBetween(t, safe, next, found, what)

			write(r, 2) // life goes on
			want := stateOf(t, r)
			require.NoError(t, r.Sync(), what)
			r, err = open(d.After(script.Lost))
			require.NoError(t, err, what)
			require.Equal(t, want, stateOf(t, r), what)
		}
	}
}

// requireBetween requires that found lies between two states. Its term is the old or the new, and
// it must be the new if the log has any entry from it. Its log is a prefix of one of the two logs
// and includes everything they share.
func requireBetween(t *testing.T, safe, next, found state, what string) {
	t.Helper()
	if safe.disk != 0 {
		require.Equal(t, safe.disk, found.disk, what)
	}
	promise := next
	if found.term == safe.term {
		promise = safe
	}
	require.Equal(t, promise.term, found.term, what)
	if found.term == safe.term {
		require.Equal(t, safe.leads && !found.torn, found.leads, what)
	}
	if found.leads { // a term begins when its first entry is safe
		require.True(t, promise.leads, what)
		require.Equal(t, found.term, found.log[len(found.log)-1].Term, what)
	}
	shared := 0
	for shared < min(len(safe.log), len(next.log)) && safe.log[shared].Position == next.log[shared].Position {
		shared++
	}
	require.GreaterOrEqual(t, len(found.log), shared, what)
	whole := next.log
	if n := len(found.log); n > shared && n <= len(safe.log) && found.log[n-1].Position == safe.log[n-1].Position {
		whole = safe.log
	}
	require.LessOrEqual(t, len(found.log), len(whole), what)
	for i, e := range found.log {
		require.Equal(t, whole[i], e, what)
	}
}

func TestANodeThatDoesNotKnowItsTermDoesNotStart(t *testing.T) {
	for name, change := range map[string]func([]byte) []byte{
		"a bit":    func(b []byte) []byte { b[17] ^= 1; return b },
		"too long": func(b []byte) []byte { return append(b, 0) },
		"empty":    func([]byte) []byte { return nil },
	} {
		d := script.NewMemory()
		r, err := open(d)
		require.NoError(t, err)
		life[0](r)
		require.NoError(t, r.Sync())
		require.NoError(t, r.Close())
		d.Change("epoch", change)
		_, err = open(d)
		require.ErrorContains(t, err, "damaged", name)
		require.ErrorContains(t, err, "empty directory", name)

		require.NoError(t, d.Remove("epoch")) // as the message advises those who know better
		r, err = open(d)
		require.NoError(t, err, name)
		require.False(t, r.Leads)
		require.Equal(t, r.Log.Last().Term, r.Term, "it has heard of that")
	}
}

func TestALogIsTornUntilItsRepairIsOnTheDisk(t *testing.T) {
	for at, survived := 1, false; !survived; at++ {
		d := script.NewMemory()
		r, err := open(d)
		require.NoError(t, err)
		lead(r, 2)
		write(r, 3)
		r.Torn = true
		require.NoError(t, r.Sync())

		write(r, 2) // the entries that were lost
		r.Torn = false
		d.DieAt(at)
		survived = r.Sync() == nil

		r, err = open(d.After(script.Lost))
		require.NoError(t, err)
		repaired := r.Log.Last().Index == 5
		require.True(t, r.Torn || repaired, "the power failed at operation %d", at)
		require.False(t, survived && r.Torn)
	}
}

func TestAnEpochFileProvesThatEntriesAreMissing(t *testing.T) {
	for name, lose := range map[string]func(d *script.Memory, early *script.Memory){
		"the journal is gone": func(d, _ *script.Memory) {
			removeJournal(t, d)
		},
		"the journal is from before the node's own term": func(d, early *script.Memory) {
			removeJournal(t, d)
			for _, name := range journalFiles(early) {
				f, err := d.Create(name)
				require.NoError(t, err)
				require.NoError(t, f.Append(early.Bytes(name)))
			}
		},
	} {
		d := script.NewMemory()
		r, err := open(d)
		require.NoError(t, err)
		lead(r, 2)
		write(r, 3)
		require.NoError(t, r.Sync())
		early := d.After(script.Kept)
		lead(r, 1)
		write(r, 1)
		require.NoError(t, r.Sync())

		d = d.After(script.Kept)
		lose(d, early)
		for range 2 { // the second start finds what the first has left
			r, err = open(d)
			require.NoError(t, err, name)
			require.True(t, r.Torn, name)
			require.False(t, r.Leads, name)
			d = d.After(script.Lost)
		}
	}
}

func journalFiles(d *script.Memory) []string {
	return slices.DeleteFunc(d.Names(), func(name string) bool { return !strings.HasSuffix(name, ".journal") })
}

func removeJournal(t *testing.T, d *script.Memory) {
	for _, name := range journalFiles(d) {
		require.NoError(t, d.Remove(name))
	}
}

func TestANewDiskIsTornUntilItsFirstEntriesAreSafe(t *testing.T) {
	for at, survived := 1, false; !survived; at++ {
		d := script.NewMemory()
		r, err := open(d)
		require.NoError(t, err)
		lead(r, 2)
		write(r, 3)
		r.Torn = false // it has caught up in its very first turn
		d.DieAt(at)
		survived = r.Sync() == nil

		r, err = open(d.After(script.Lost))
		require.NoError(t, err)
		require.True(t, r.Torn || r.Log.Last().Index == 3, "the power failed at operation %d", at)
		require.False(t, survived && r.Torn)
	}
}
