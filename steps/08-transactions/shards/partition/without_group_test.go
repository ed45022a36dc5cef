package partition_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/memnet"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/shards/partition"
	"zeyrho/steps/08-transactions/wire"
	"zeyrho/steps/support/program"
)

func TestAProgramWithoutGroupNeverShowsAShareAsAllKeys(t *testing.T) {
	for name, open := range map[string]func(s *served) kv.Store{
		"the client": func(s *served) kv.Store { return s.dialGroup(1) },
		"the node": func(s *served) kv.Store {
			return partition.Serve(wire.Serve(program.Opened{Store: s.latest, Wrap: s.latest.Wrap}), s.Client, "").Store
		},
	} {
		t.Run(name, func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				s := serve(t, "", "m")
				give(t, s, "alice", "nina", "zoe")
				store := open(s)

				for _, r := range []kv.Range{{}, {Prefix: "a"}, {After: "b"}, {Limit: 1}} {
					_, err := store.Scan(t.Context(), r)
					require.ErrorContains(t, err, "-group g1", "%+v", r)
				}
				for _, r := range []kv.Range{{Prefix: "n"}, {After: "nina"}} {
					page, err := store.Scan(t.Context(), r)
					require.NoError(t, err, "%+v lies within the group", r)
					require.Len(t, page.Items, 1)
				}
				zoe, err := store.Get(t.Context(), "zoe")
				require.NoError(t, err)
				require.True(t, zoe.Exists())
			})
		})
	}
}
