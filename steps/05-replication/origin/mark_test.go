package origin_test

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/script"
	"zeyrho/steps/04-journal/disk"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/origin"
)

// memory is a disk that can fail. Its files all have the same identity.
type memory struct {
	*script.Memory
	identity origin.Identity
}

func (m memory) Identify(name string) (origin.Identity, error) {
	if !slices.Contains(m.Names(), name) {
		return origin.Identity{}, fs.ErrNotExist
	}
	return m.identity, nil
}

// stoppedInMemory returns the disk of a node that has stopped cleanly.
func stoppedInMemory(t *testing.T, identity origin.Identity) memory {
	d := memory{script.NewMemory(), identity}
	o, err := origin.Open(d, true)
	require.NoError(t, err)
	require.NoError(t, node.SaveJSON(d, "epoch", 1))
	require.NoError(t, node.SaveJSON(d, journal, 1))
	require.NoError(t, o.Stop())
	return d
}

func TestAnOriginalStartsWheneverThePowerHasFailed(t *testing.T) {
	stopped := stoppedInMemory(t, origin.Identity{Inode: 1})
	for ops, finished := 1, false; !finished; ops++ {
		d := memory{stopped.After(script.Kept), stopped.identity}
		d.DieAt(ops)
		o, err := origin.Open(d, false)
		finished = err == nil && node.SaveJSON(d, journal, "longer") == nil && o.Stop() == nil

		for _, fate := range []script.Fate{script.Lost, script.Kept, script.Torn} {
			_, err := origin.Open(memory{d.After(fate), d.identity}, false)
			require.NoError(t, err, "the power fails at operation %d", ops)
		}
	}
}

// full is a directory in which only empty files can be created.
type full struct{ origin.Dir }

func (f full) Create(name string) (disk.File, error) {
	if strings.HasSuffix(name, ".new") {
		return nil, syscall.ENOSPC
	}
	return f.Dir.Create(name)
}

func TestANodeStartsOnAFullDiskAndAgainAfterACrash(t *testing.T) {
	for _, stop := range []func(*testing.T){stoppedNode, stoppedWithFirstMark} {
		stop(t)
		o, err := origin.Open(full{dir(t, "n1")}, false)
		require.NoError(t, err)
		require.ErrorIs(t, o.Warning, syscall.ENOSPC)
		require.NoError(t, o.Accept())

		appendEntry(t, "n1")
		mustStart(t, "n1")
	}
}

func TestWithoutBirthTimesACopyWithTheSameInodeIsRefused(t *testing.T) {
	d := stoppedInMemory(t, origin.Identity{Inode: 1, Modified: 100})
	d.identity.Modified++
	_, err := origin.Open(d, false)
	require.ErrorIs(t, err, origin.ErrNotRestored)
}

// stoppedWithFirstMark is stoppedNode for the first format. That mark describes its own file, so no fixture
// can be an original.
func stoppedWithFirstMark(t *testing.T) {
	t.Chdir(t.TempDir())
	appendEntry(t, "n1")
	shell(t, "n1", "touch origin")
	log, err := os.Stat("n1/" + journal)
	require.NoError(t, err)
	identity, err := dir(t, "n1").Identify("origin")
	require.NoError(t, err)
	text, err := json.Marshal(identity)
	require.NoError(t, err)
	mark := fmt.Appendf(nil, `{"identity":%s,"stopped":{%q:%d},"id":"X","node":"n1 of a","dir":"/n1"}`, text, journal, log.Size())
	require.NoError(t, os.WriteFile("n1/origin", mark, 0o600))
	require.NoError(t, os.Chtimes("n1/origin", time.Time{}, time.Unix(0, identity.Modified)))
}

func TestADirectoryWithTheFirstMarkStartsInPlaceUnlessItHasChanged(t *testing.T) {
	stoppedWithFirstMark(t)
	for range 2 {
		require.Equal(t, origin.FirstHistory, mustStart(t, "n1").History())
	}

	stoppedWithFirstMark(t)
	shell(t, "n1", "echo > "+journal)
	_, err := start(t, "n1")
	require.ErrorIs(t, err, origin.ErrNotRestored)
}
