package partition_test

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/shards/partition"
	"zeyrho/steps/08-transactions/txn"
)

// mishap is a fault in one request: whether the request still reaches the group, and which error the client gets.
type mishap struct {
	arrives bool
	err     error
}

// unlucky wraps a group so that exactly one request suffers the mishap: the one that counts *left down to 0.
type unlucky struct {
	partition.Remote
	left *int
	mishap
}

func (g unlucky) Post(ctx context.Context, path string, what any) (kv.Version, error) {
	if *g.left--; *g.left != 0 {
		return g.Remote.Post(ctx, path, what)
	}
	if g.arrives {
		g.Remote.Post(ctx, path, what)
	}
	return 0, g.err
}

func TestAnyOneRequestOfACommitMayFail(t *testing.T) {
	keys := []string{"a", "b", "c", "d"}
	nothing, everything := []int{100, 100, 100, 100}, []int{90, 110, 80, 120}
	for _, m := range []mishap{{false, kv.ErrOverloaded}, {false, kv.ErrUnknown}, {true, kv.ErrUnknown}} {
		inDoubt := 0
		for n := 1; n <= 2*len(keys); n++ {
			s := open(t, "", "b", "c", "d")
			give(t, s, keys...)
			left := n
			c := s.through(t, func(g *memory) partition.Remote { return unlucky{g, &left, m} })
			_, err := txn.Run(t.Context(), c, txn.Serializable, func(tx kv.Store) error {
				return errors.Join(move(t.Context(), "a", "b", 10)(tx), move(t.Context(), "c", "d", 20)(tx))
			})

			happened := err == nil
			if errors.Is(err, kv.ErrUnknown) {
				inDoubt++
				happened = m.arrives
			}
			if err != nil && !errors.Is(err, kv.ErrUnknown) {
				require.NotContains(t, err.Error(), kv.ErrUnknown.Error())
			}
			story := fmt.Sprintf("request %d meets %+v: %v", n, m, err)
			require.Equal(t, map[bool][]int{false: nothing, true: everything}[happened], values(t, s, keys...), story)
		}
		require.Equal(t, map[error]int{kv.ErrUnknown: 1}[m.err], inDoubt, "only silence about the commit point leaves doubt: %+v", m)
	}
}
