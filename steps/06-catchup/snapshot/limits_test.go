package snapshot_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/script"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/04-journal/machine"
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
