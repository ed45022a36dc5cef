package partition_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/memnet"
	"zeyrho/harness/lab/script"
	"zeyrho/steps/03-server/client"
)

// backedUp is a running store, and a cold backup of its groups.
type backedUp struct {
	*served
	disks  []*script.Memory
	copies []*script.Memory
	stops  []func()
}

// backUp starts all groups of s, gives them keys and takes the backup.
func backUp(s *served, keys ...string) *backedUp {
	b := &backedUp{served: s}
	for i := range s.groups {
		b.disks = append(b.disks, script.NewMemory())
		b.stops = append(b.stops, s.start(i, b.disks[i]))
	}
	s.Client = s.dial(client.Config{}, "")
	give(s.t, s, keys...)
	for i, disk := range b.disks {
		s.soon(i, "GET /layout", 200)
		b.stops[i]()
		b.copies = append(b.copies, disk.After(script.Kept))
		b.stops[i] = s.start(i, disk)
	}
	return b
}

func (b *backedUp) restore(group int) {
	b.stops[group]()
	b.stops[group] = b.startCopy(group, b.copies[group])
}

func TestARejoinDoesNotBringBackAMoveThatNoLogHas(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := backUp(unstarted(t, "", "m", "t"), "nina")
		s.enter("move g1 p")
		s.restore(0)
		s.soon(0, "GET /kv/nina", 500)
		s.stops[2]()
		s.stops[1]()
		s.start(1, s.copies[1]) // not marked as restored, or it would wait for g2 and answer nothing

		body := s.expect(0, "POST /rejoin", `{"group": "g0"}`, 400)
		require.Contains(t, body, `group \"g2\" is not running`)
		s.restore(2)
		s.soon(0, "GET /kv/nina", 307)
		require.Equal(t, "100", s.soon(1, "GET /kv/nina", 200))
	})
}

// The newer group, g2, may be down only for a while. If the restored g1 served g2's keys again meanwhile,
// those writes would be lost when g2 returned.
func TestAWarningOutlastsTheNewerGroupUntilThatIsEmptied(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		all := unstarted(t, "", "m", "t")
		s := backUp(&served{t: t, groups: all.groups[:2]}, "zoe")
		stopNewer := all.start(2, script.NewMemory())
		all.enter("move g2 t")

		s.stops[1]()
		s.restore(0)
		s.restore(1)
		s.soon(1, "GET /kv/zoe", 500)
		s.soon(0, "GET /layout", 200)
		stopNewer()
		synctest.Sleep(5 * time.Second) // virtual time
		s.expect(1, "POST /rejoin", `{"group": "g1"}`, 400)
		s.expect(1, "PUT /kv/zoe", "lost", 500)

		stopNewer = all.start(2, script.NewMemory())
		all.enter("rejoin g0")
		all.enter("rejoin g1")
		stopNewer()
		require.NotContains(t, s.enter("groups"), "warning")
		require.Equal(t, "100", s.soon(1, "GET /kv/zoe", 200))
	})
}

func TestTwoMovesWithOneNumberDoNotGiveAKeyTwoOwners(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		all := unstarted(t, "", "m", "t")
		s := backUp(&served{t: t, groups: all.groups[:2]}, "hal")
		newer := script.NewMemory()
		stopNewer := all.start(2, newer)
		all.enter("move g2 g")

		stopNewer()
		s.restore(0) // its shard map file lacks g2, so it does not wait for g2
		s.soon(0, "GET /kv/hal", 200)
		s.enter("move g1 p")
		all.start(2, newer)
		require.Contains(t, all.soon(2, "GET /kv/hal", 500), "two different moves with the number 1")
		s.soon(0, "GET /kv/hal", 500)
		s.soon(1, "GET /kv/nina", 500)

		all.expect(2, "POST /rejoin", `{"group": "g2"}`, 200)
		require.Equal(t, "100", s.soon(0, "GET /kv/hal", 200))
		all.soon(2, "GET /kv/hal", 307)
		s.soon(1, "GET /kv/nina", 307)
	})
}
