package storage

import (
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/rig/memdisk"
	"zeyrho/steps/04-journal/journal"
)

func TestOurJournalIsCheckedAgainstItsFiles(t *testing.T) {
	require.True(t, ours(), "journal.Journal has other fields now: name them in ours, or nothing is checked")

	d := memdisk.New()
	j, _, err := journal.Open(d, journal.Config{ID: 1}, func(journal.Entry) error { return nil })
	require.NoError(t, err)
	require.NoError(t, j.Append([]byte("first")))
	require.NoError(t, j.Sync())
	require.NoError(t, Journal(j, d))

	files, err := ReadFiles(d)
	require.NoError(t, err)
	d.Change(files[0].Name, func(b []byte) []byte { return b[:header] })
	require.ErrorContains(t, Journal(j, d), "says that it has entries 1 to 1, but its files hold 1 to 0")
}
