package partition_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/memnet"
	"zeyrho/harness/lab/script"
)

// startCopy is like start, but marks the node as restored from a backup.
func (s *served) startCopy(group int, d *script.Memory) (stop func()) {
	s.copy = true
	defer func() { s.copy = false }()
	return s.start(group, d)
}

func TestACopyServesNothingUntilItHasHeardFromTheOthers(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := backUp(unstarted(t, "", "m"), "nina", "zoe")
		s.enter("move g1 p")
		s.stops[0]()
		s.restore(1)

		for _, request := range []string{"GET /kv/nina", "PUT /kv/nina", "GET /kv/zoe", "GET /kv", "GET /layout"} {
			require.Contains(t, s.expect(1, request, "", 503), `waits for group \"g0\", which is not running`, request)
		}
		s.expect(1, "POST /txn", `{"put": {"nora": "1"}}`, 503)
		s.expect(1, "POST /move", `{"move": 1, "do": "freeze"}`, 503)

		s.stops[1]()
		s.start(1, s.copies[1]) // no longer marked as restored, so only its log says to wait
		s.expect(1, "GET /kv/nina", "", 503)

		s.start(0, s.disks[0])
		require.Equal(t, "100", s.expect(1, "GET /kv/zoe", "", 200))
		require.Contains(t, s.expect(1, "GET /kv/nina", "", 500), "has gone back in time")
	})
}

func TestACopySaysWhichGroupIsSilent(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := backUp(unstarted(t, "", "m", "t"), "nina")
		s.stops[2]()
		s.listen(2)
		s.restore(1)
		require.Contains(t, s.expect(1, "GET /kv/nina", "", 503), `waits for group \"g2\", which does not answer`)
		require.Contains(t, s.enter("groups"), `warning: group "g1" was restored`)
	})
}

func TestAWholeStoreIsRestoredInAnyOrderAndWaitsOnlyOnce(t *testing.T) {
	for _, order := range [][]int{{0, 1, 2}, {2, 1, 0}, {1, 0, 2}} {
		memnet.Test(t, func(t *testing.T) {
			s := backUp(unstarted(t, "", "m", "t"), "alice", "nina", "zoe")
			s.enter("move g1 p")
			for _, stop := range s.stops {
				stop()
			}
			for _, group := range order {
				s.restore(group)
			}
			for group, key := range []string{"alice", "nina", "zoe"} {
				require.Equal(t, "100", s.expect(group, "GET /kv/"+key, "", 200))
			}

			for _, stop := range s.stops {
				stop()
			}
			s.start(1, s.copies[1])
			s.expect(1, "GET /kv/nina", "", 200)
		})
	}
}

// Neither the restored group's log nor its shard map file lists g2, but g0 knows of it.
func TestACopyWaitsForAGroupThatOnlyAnotherKnows(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		all := unstarted(t, "", "m", "t")
		s := backUp(&served{t: t, groups: all.groups[:2]}, "nina")
		stopNewer := all.start(2, script.NewMemory())
		all.enter("move g2 t")
		stopNewer()

		s.restore(1)
		require.Contains(t, s.expect(1, "GET /kv/nina", "", 503), `waits for group \"g2\"`)
	})
}

// A group on empty disks takes its shard map from the first group. If the first group was restored and is
// still waiting, its shard map may be outdated, and must not be handed out.
func TestAGroupOnEmptyDisksEndsAWaitButTakesNoShardMapFromIt(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := backUp(unstarted(t, "", "m", "t"), "alice")
		s.stops[1]()
		s.stops[2]()
		s.restore(0)
		s.start(1, script.NewMemory())
		s.expect(1, "GET /kv/nina", "", 503)

		s.start(2, script.NewMemory())
		s.expect(0, "GET /kv/alice", "", 200)
		s.expect(1, "GET /kv/nina", "", 404)
	})
}

func TestAWaitEndsWithoutAClient(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := backUp(unstarted(t, "", "m"), "nina")
		s.restore(1)
		synctest.Sleep(time.Second) // virtual time
		s.stops[0]()
		s.expect(1, "GET /kv/nina", "", 200)
	})
}
