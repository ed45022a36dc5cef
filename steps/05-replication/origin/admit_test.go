package origin_test

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/origin"
	"zeyrho/steps/05-replication/replication"
)

// claim is a message of a later step.
type claim node.Claim

func (c claim) Claim() node.Claim { return node.Claim(c) }

var (
	preVote    = claim{}
	heartbeat  = replication.AppendEntries{}
	lateEntry  = replication.AppendEntries{Prev: node.Position{Index: 8}, Entries: make([]node.Entry, 1)}
	firstEntry = replication.AppendEntries{Entries: make([]node.Entry, 1)}
)

// from returns a batch from a node that -peers names.
func from(id node.ID, history string, bodies ...any) origin.Contact {
	c := origin.Contact{From: id, History: history, SenderIsNamed: true}
	for _, body := range bodies {
		c.Add(body)
	}
	return c
}

// startEmpty starts a node without -new in the directory, and lets it write its epoch file.
func startEmpty(t *testing.T, path string) *origin.Origin {
	t.Helper()
	o, err := origin.Open(dir(t, path), false)
	require.NoError(t, err)
	shell(t, path, "touch epoch "+journal)
	return o
}

func TestAnEmptyDirectoryAdoptsTheHistoryOfItsFirstEntry(t *testing.T) {
	path := t.TempDir()
	o := startEmpty(t, path)
	require.NoError(t, o.Admit(from(3, origin.FirstHistory, heartbeat, lateEntry)), "the original's leader")
	require.NoError(t, o.Admit(from(4, "1-earlier", heartbeat)), "the leader of another restore of the backup")
	require.NoError(t, o.Admit(from(5, "2-later", preVote)))
	require.Equal(t, origin.NoHistory, o.History())

	require.NoError(t, o.Admit(from(2, "1-ours", firstEntry, heartbeat)))
	require.ErrorContains(t, o.Admit(from(4, "1-earlier", firstEntry)), "not restored together")
	require.Equal(t, "1-ours", startEmpty(t, path).History())
}

func TestAnEmptyDirectoryAdmitsNoTrial(t *testing.T) {
	o := startEmpty(t, t.TempDir())
	stranger := from(4, "1-restored", firstEntry)
	stranger.SenderIsNamed = false
	require.ErrorContains(t, o.Admit(stranger), "may be a trial copy")
	require.NoError(t, o.Admit(origin.Contact{From: 4, History: origin.FirstHistory}), "a trial is always restored")

	stranger.AddressIsConfirmed = true
	require.NoError(t, o.Admit(stranger))
	require.Equal(t, "1-restored", o.History())
}

func TestAnEmptyNodeCarriesNoTermToAHistoryWithFewerRestores(t *testing.T) {
	path := t.TempDir()
	require.NoError(t, startEmpty(t, path).Admit(from(2, "2-later", heartbeat)))
	stored := t.TempDir()
	require.NoError(t, os.CopyFS(stored, os.DirFS("testdata/empty-in-a-term")))

	for _, path := range []string{path, stored} {
		require.ErrorIs(t, startEmpty(t, path).Admit(from(3, "1-earlier", firstEntry)), origin.ErrLaterTerm)
		shell(t, path, "rm epoch")
		require.NoError(t, startEmpty(t, path).Admit(from(3, "1-earlier", firstEntry)))
	}
}

func TestANewControlPlaneWaitsForAMajorityOfOneHistory(t *testing.T) {
	o, report := startEmpty(t, t.TempDir()), claim{Backers: 2}
	for range 2 {
		require.ErrorContains(t, o.Admit(from(3, origin.FirstHistory, report)), "waits for 2 nodes")
	}
	require.Error(t, o.Admit(from(1, "1-ours", report)))
	require.NoError(t, o.Admit(from(2, "1-ours", report)))
	require.Equal(t, "1-ours", o.History())
}
