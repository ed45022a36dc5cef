package partition_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/memnet"
	"zeyrho/harness/lab/script"
	"zeyrho/steps/03-server/client"
)

// enter runs a shell command that must succeed, and returns its output.
func (s *served) enter(line string) string {
	s.t.Helper()
	said, err := s.typed(line)
	require.NoError(s.t, err, line)
	return said
}

// restoreAfter starts two groups, writes some keys, and runs the shell command line. Then it restarts the
// group victim from a backup that was taken before that command.
func restoreAfter(t *testing.T, line string, victim int) *served {
	s := unstarted(t, "", "m")
	disks := []*script.Memory{script.NewMemory(), script.NewMemory()}
	stops := []func(){s.start(0, disks[0]), s.start(1, disks[1])}
	give(t, s, "alice", "nina", "zoe")

	stops[victim]()
	older := disks[victim].After(script.Kept)
	stop := s.start(victim, disks[victim])
	s.enter(line)
	stop()
	s.start(victim, older)
	return s
}

func TestASourceThatHasGoneBackInTimeServesNoKeyThatItGaveAway(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := restoreAfter(t, "move g1 p", 1)
		body := s.expect(1, "PUT /kv/nina", "twice", 500) // even the first request after the restore is refused
		require.Contains(t, body, `type \"rejoin g1\"`)
		s.expect(0, "GET /kv/nina", "", 200)
		s.expect(1, "GET /kv/zoe", "", 200)
		require.Contains(t, s.enter("groups"), `warning: group "g1" has gone back in time`)
		_, err := s.typed("move g1 q")
		require.ErrorContains(t, err, "has gone back in time")

		require.Contains(t, s.enter("rejoin g1"), "keys quarantined: 1")
		s.expect(1, "GET /kv/nina", "", 307)
		require.Contains(t, s.soon(1, "GET /layout/aside", 200), `{"key":"nina","value":"100"`)
		require.NotContains(t, s.soon(1, "GET /layout/aside?skip=1", 200), "nina")
		require.NotContains(t, s.enter("groups"), "warning")
		s.enter("move g1 m")
		require.Equal(t, []int{100, 100, 100}, values(t, s, "alice", "nina", "zoe"))
	})
}

// The moved keys are lost with the destination's log. Clients must get an error, not "absent", until an
// operator has accepted the loss with rejoin.
func TestADestinationThatHasGoneBackInTimeSaysSo(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := restoreAfter(t, "move g1 p", 0)
		require.Contains(t, s.soon(0, "GET /kv/nina", 500), `the keys from \"m\" up to \"p\"`)
		s.expect(0, "GET /kv/alice", "", 200)

		require.Equal(t, "ok, g0 has the keys before \"p\"\n", s.enter("rejoin g0"))
		s.expect(0, "GET /kv/nina", "", 404)
	})
}

// The backup of g0 is from before g1 existed, and g0's shard map file does not list g1 either.
func TestAGroupHearsOfANewerGroupThatItHasForgotten(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		both := unstarted(t, "", "m")
		first := &served{t: t, groups: both.groups[:1]}
		first.Client = first.dial(client.Config{}, "")
		disk := script.NewMemory()
		stop := first.start(0, disk)
		give(t, first, "zoe")
		stop()
		older := disk.After(script.Kept)

		stop = first.start(0, disk)
		both.start(1, script.NewMemory())
		both.enter("move g1 m")
		stop()
		first.start(0, older)
		require.Contains(t, first.soon(0, "GET /kv/zoe", 500), "has gone back in time")
	})
}

func TestAGroupOfAnEarlierStoreGetsNoKeysUntilItHasRejoined(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		both := unstarted(t, "", "m")
		first := &served{t: t, groups: both.groups[:1]}
		first.Client = first.dial(client.Config{}, "")
		stop := first.start(0, script.NewMemory())
		first.soon(0, "GET /layout", 200)
		kept := script.NewMemory()
		stopSecond := both.start(1, kept)
		give(t, first, "zoe")
		both.enter("move g1 m")
		stop()
		stopSecond()

		first.start(0, script.NewMemory())
		first.expect(0, "PUT /kv/zoe", "new", 204)
		both.start(1, kept)
		both.Client = both.dial(client.Config{}, "")
		_, err := both.typed("move g1 m")
		require.ErrorContains(t, err, "belongs to a different store")
		require.Equal(t, "new", first.soon(0, "GET /kv/zoe", 200))
		both.expect(1, "GET /kv/zoe", "", 500)

		require.Contains(t, both.enter("rejoin g1"), "ok, g1 has no keys")
		both.enter("move g1 m")
		require.Equal(t, "new", both.soon(1, "GET /kv/zoe", 200))
	})
}

// The first group loses its disk, and with it the plan. No key is disputed, but the move still cannot finish
// until an operator types rejoin.
func TestAMoveEndsAlthoughItsPlanIsLost(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := unstarted(t, "", "m")
		stop := s.start(0, script.NewMemory())
		s.start(1, script.NewMemory())
		give(t, s, "nina")
		for _, phase := range byHand[:2] {
			s.expect(phase.group, "POST /move", phase.body, 200)
		}
		stop()
		s.start(0, script.NewMemory())

		s.Client = s.dial(client.Config{}, "")
		_, err := s.typed("move g1 q")
		require.ErrorContains(t, err, `type "rejoin g0"`)
		s.enter("rejoin g0")
		require.Contains(t, s.enter("move g1 q"), fmt.Sprintf("ok, g1 begins at %q", "q"))
		require.Equal(t, []int{100}, values(t, s, "nina"))
	})
}

// twoStores starts two groups that belong to different stores. In g1's store, the key "gina" has been moved to g1.
func twoStores(t *testing.T) *served {
	s, kept := unstarted(t, "", "m"), script.NewMemory()
	stopFirst, stopSecond := s.start(0, script.NewMemory()), s.start(1, kept)
	give(t, s, "gina")
	s.enter("move g1 c")
	stopFirst()
	stopSecond()

	s.start(0, script.NewMemory())
	s.soon(0, "GET /layout", 200)
	s.start(1, kept)
	s.soon(0, "GET /kv/gina", 500)
	s.soon(1, "GET /kv/gina", 500)
	s.Client = s.dial(client.Config{}, "")
	return s
}

func TestARejoinEndsTheWarningsOfBothStores(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := twoStores(t)
		require.Equal(t, "ok, g0 has the keys before \"c\"\n", s.enter("rejoin g0"))
		require.NotContains(t, s.enter("groups"), "warning")
		require.Equal(t, []int{100}, values(t, s, "gina"))
	})
}

// Both groups warn, so a person may tell both to rejoin. They must not swap stores.
func TestASecondRejoinDoesNotFollowAStoreThatWasGivenUp(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := twoStores(t)
		for group, name := range []string{"g0", "g1"} {
			s.expect(group, "POST /rejoin", fmt.Sprintf(`{"group": %q}`, name), 200)
		}
		require.NotContains(t, s.soon(1, "GET /layout/aside", 200), "gina")
		require.Equal(t, "100", s.soon(1, "GET /kv/gina", 200))
	})
}

func TestTheWarningsSayWhatEachRejoinWouldCostAndAWrongOneCanBeUndone(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s, right, kept := unstarted(t, "", "m"), script.NewMemory(), script.NewMemory()
		stopFirst, stopSecond := s.start(0, right), s.start(1, kept)
		give(t, s, "gina", "zoe")
		s.enter("move g1 c")
		stopFirst()
		stopSecond()
		stopFirst = s.start(0, script.NewMemory())
		s.soon(0, "GET /layout", 200)
		s.start(1, kept)
		s.soon(0, "GET /kv/gina", 500)
		s.soon(1, "GET /kv/gina", 500)

		s.Client = s.dial(client.Config{}, "")
		said := s.enter("groups")
		require.Contains(t, said, `keys in g0: 0; "rejoin g0" would quarantine 0`)
		require.Contains(t, said, `keys in g1: 2; "rejoin g1" would quarantine 1`)
		require.Contains(t, s.enter("rejoin g1"), "keys quarantined: 1")

		stopFirst()
		s.start(0, right)
		s.soon(1, "GET /kv/gina", 500)
		s.Client = s.dial(client.Config{}, "")
		require.NotContains(t, s.enter("rejoin g1"), "quarantine")
		require.Equal(t, []int{100, 100}, values(t, s, "gina", "zoe"))
	})
}

func TestAWarningEndsWhenTheOtherGroupIsRestoredToo(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := unstarted(t, "", "m")
		var disks, copies [2]*script.Memory
		var stops [2]func()
		for i := range disks {
			disks[i] = script.NewMemory()
			stops[i] = s.start(i, disks[i])
		}
		give(t, s, "nina")
		for i := range disks {
			stops[i]()
			copies[i] = disks[i].After(script.Kept)
			stops[i] = s.start(i, disks[i])
		}
		s.enter("move g1 p")

		stops[0]()
		s.start(0, copies[0])
		s.soon(0, "GET /kv/nina", 500)
		stops[1]()
		s.start(1, copies[1])
		s.soon(0, "GET /kv/nina", 307)
		require.Equal(t, "100", s.soon(1, "GET /kv/nina", 200))
	})
}
