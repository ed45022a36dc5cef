package journal_test

import (
	"bytes"
	"encoding/binary"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/04-journal/disk"
	"zeyrho/steps/04-journal/journal"
)

// field is a part of a header, as listed in the table of the format.
type field struct {
	bytes int
	name  string
}

var (
	ofFile = []field{
		{8, `"zeyrho04"`}, {4, "the version of the format"}, {8, "the identity of the journal"}, {8, "the index of the first entry"},
		{4, "the checksum of the 28 bytes before"},
	}
	ofFrame = []field{
		{4, `"FRAM"`}, {4, "the length of the payload"}, {8, "the index of the first entry"}, {8, "the last entry that was synced"},
		{4, "the checksum of the payload"}, {4, "the checksum of the 28 bytes before"},
	}
)

// requireFile checks that the first file has these bytes. If not, it names the wrong field.
func requireFile(t *testing.T, m *memory, want []byte) {
	t.Helper()
	if m.files[name(1)] == nil {
		t.Fatalf("there should be a file %s; there are %q", name(1), m.names())
	}
	got := m.files[name(1)].bytes
	at := 0
	check := func(f field) {
		is := got[min(at, len(got)):min(at+f.bytes, len(got))]
		if due := want[at : at+f.bytes]; !bytes.Equal(due, is) {
			t.Fatalf("%s, offset %d, %s:\n    should be  % x\n    is         % x", name(1), at, f.name, due, is)
		}
		at += f.bytes
	}
	for _, f := range ofFile {
		check(f)
	}
	for at < len(want) {
		length := binary.LittleEndian.Uint32(want[at+4:])
		for _, f := range append(slices.Clone(ofFrame), field{int(length), "the payload"}) {
			check(f)
		}
	}
	require.Len(t, got, len(want), "there is something after the last frame")
}

func TestANewJournalIsAFileWithAHeader(t *testing.T) {
	m := newMemory()
	j, r, _ := open(t, m, small)
	requireFile(t, m, segmentBytes(1, small.ID, 1))
	require.Len(t, m.files, 1)
	require.True(t, r.Created)
	require.EqualValues(t, 1, j.First())
	require.EqualValues(t, 0, j.Last())
}

func TestAnEntryIsWrittenInAFrame(t *testing.T) {
	m := newMemory()
	j, _, _ := open(t, m, small)
	require.NoError(t, j.Append([]byte("a")))
	requireFile(t, m, slices.Concat(
		segmentBytes(1, small.ID, 1),
		frame{2, 1, 0, []byte("\x01a")}.bytes(),
	))
	require.EqualValues(t, 1, j.Last())
}

func TestEntriesThatAreAppendedTogetherShareAFrame(t *testing.T) {
	m := newMemory()
	j, _, _ := open(t, m, small)
	require.NoError(t, j.Append([]byte("a")))
	require.NoError(t, j.Append([]byte("b"), nil, []byte(strings.Repeat("c", 130))))
	requireFile(t, m, slices.Concat(
		segmentBytes(1, small.ID, 1),
		frame{2, 1, 0, []byte("\x01a")}.bytes(),
		frame{2 + 1 + 132, 2, 0, []byte("\x01b\x00\x82\x01" + strings.Repeat("c", 130))}.bytes(),
	))
	require.EqualValues(t, 4, j.Last())
}

func TestAFrameSaysHowFarTheJournalWasSynced(t *testing.T) {
	m := newMemory()
	j, _, _ := open(t, m, small)
	require.NoError(t, j.Append([]byte("a")))
	require.EqualValues(t, 0, j.Synced())
	m.calls = nil
	require.NoError(t, j.Sync())
	require.Equal(t, 1, m.count("sync"))
	require.EqualValues(t, 1, j.Synced())
	require.NoError(t, j.Append([]byte("b")))
	requireFile(t, m, slices.Concat(
		segmentBytes(1, small.ID, 1),
		frame{2, 1, 0, []byte("\x01a")}.bytes(),
		frame{2, 2, 1, []byte("\x01b")}.bytes(),
	))
}

func TestWhatIsInOneFileIsFoundAgain(t *testing.T) {
	m := newMemory()
	j, _, _ := open(t, m, small)
	want := appendEntries(t, j, "one")
	want = append(want, appendEntries(t, j, "two", "", "four")...)
	require.NoError(t, j.Sync())
	require.NoError(t, j.Close())

	j, r, got := open(t, m, small)
	require.Equal(t, want, got)
	require.False(t, r.Created)
	require.EqualValues(t, 4, r.Entries)
	require.EqualValues(t, 4, j.Last())
	require.EqualValues(t, 4, j.Synced())
}

func TestAJournalGoesOnWhereItEnded(t *testing.T) {
	m := newMemory()
	var want []string
	for _, text := range []string{"one", "two", "three"} {
		j, _, got := open(t, m, small)
		require.Equal(t, want, append([]string(nil), got...))
		want = append(want, appendEntries(t, j, text)...)
		require.NoError(t, j.Sync())
		require.NoError(t, j.Close())
	}
	requireFile(t, m, slices.Concat(
		segmentBytes(1, small.ID, 1),
		frame{4, 1, 0, []byte("\x03one")}.bytes(),
		frame{4, 2, 1, []byte("\x03two")}.bytes(),
		frame{6, 3, 2, []byte("\x05three")}.bytes(),
	))
}

// The files in testdata/written come from the first release that had this format.
func TestAJournalThatWasWrittenLongAgoOpens(t *testing.T) {
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, os.DirFS("testdata/written")))
	d, err := disk.OpenDir(dir)
	require.NoError(t, err)
	line := strings.Repeat("-", 60)
	j, r, got := open(t, d, journal.Config{})
	defer j.Close()
	require.Equal(t, []string{"1:one", "2:two", "3:three", "4:" + line, "5:five", "6:", "7:seven", "8:" + line, "9:nine"}, got)
	require.Equal(t, 2, r.Segments)
	require.Nil(t, r.Torn)
}
