package snapshot_test

import (
	"encoding/binary"
	"math"
	"runtime"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/script"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/session"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/06-catchup/snapshot"
)

// A block ends once it has 64 KiB. The first item leaves it just short of that, or just over, and
// the second is as small or as large as an item can be.
func TestAnyItemMayFollowABlockOfAnySize(t *testing.T) {
	const block = 64 << 10
	shapes := []struct{ key, value int }{{1, 0}, {kv.MaxKey, 0}, {kv.MaxKey, kv.MaxValue}}
	for size := block - 10; size <= block; size++ {
		for _, second := range shapes {
			w := newWorld()
			for _, c := range []kv.Command{
				kv.Put("a", make([]byte, size)),
				kv.Put(strings.Repeat("b", second.key), make([]byte, second.value)),
			} {
				w.index++
				require.NoError(t, w.Apply(w.index, machine.Request{Command: c}).Err)
			}

			m, s := script.NewMemory(), w.state()
			require.NoError(t, publish(m, s))
			got, _, err := snapshot.Read(m, snapshot.Name(w.index))
			require.NoError(t, err, "%d bytes, then %+v", size, second)
			requireIs(t, s, got)
		}
	}
}

// A map may keep items for itself that no client could have written, and nothing limits the number
// of terms, members or sessions.
func TestWhateverIsWrittenCanBeRead(t *testing.T) {
	for name, enlarge := range map[string]func(*snapshot.State){
		"an item": func(s *snapshot.State) {
			m := s.Map.Thaw()
			m.Insert(kv.Item{Key: strings.Repeat("k", 2*kv.MaxKey), Value: make([]byte, 2*kv.MaxValue), Version: math.MaxUint64})
			s.Map = m.Freeze()
		},
		"terms": func(s *snapshot.State) {
			for i := range uint64(100_000) {
				s.Terms = append(s.Terms, node.Position{Index: 1<<60 + i, Term: node.Term(1<<60 + i)})
			}
		},
		"members": func(s *snapshot.State) {
			for i := range 2000 {
				s.Members = append(s.Members, snapshot.Member{ID: node.ID(i), Peer: strings.Repeat("h", 1000), Disk: math.MaxUint64})
			}
		},
		"sessions": func(s *snapshot.State) {
			s.Sessions.Limit = math.MaxInt32
			answer := kv.Result{Status: kv.Conflict, Version: math.MaxUint64}
			for i := range uint64(30_000) {
				id := session.ID("inc-" + strconv.FormatUint(math.MaxUint64-i, 36))
				s.Sessions.Slots = append(s.Sessions.Slots, session.Slot{ID: id, Number: math.MaxUint64, Result: answer, Sum: math.MaxUint32})
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			m, s := script.NewMemory(), newWorld().state()
			enlarge(&s)
			require.NoError(t, publish(m, s))
			got, _, err := snapshot.Read(m, snapshot.Name(s.Index))
			require.NoError(t, err)
			requireIs(t, s, got)
		})
	}
}

func TestADamagedLengthCostsNoMoreMemoryThanTheFileHasBytes(t *testing.T) {
	var f file
	f.sum([]byte(head))
	f.bytes = binary.LittleEndian.AppendUint32(append(f.bytes, 1), math.MaxUint32)
	m := f.stored(t)

	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	_, _, err := snapshot.Read(m, "file")
	runtime.ReadMemStats(&after)
	require.ErrorIs(t, err, snapshot.ErrDamaged)
	require.Less(t, after.TotalAlloc-before.TotalAlloc, uint64(256<<10), "apart from the reader's buffer")
}
