package journal_test

import (
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/04-journal/disk"
	"zeyrho/steps/04-journal/journal"
)

// small configures a journal with a fixed identity and segments that fill quickly.
var small = journal.Config{SegmentSize: 300, ID: 0x5eed}

// name returns the name of the segment that begins with an entry.
func name(first int) string { return fmt.Sprintf("%020d.journal", first) }

// open opens the journal on d and returns it with the entries that it replayed.
func open(t testing.TB, d disk.Disk, c journal.Config) (*journal.Journal, journal.Recovery, []string) {
	t.Helper()
	got := []string{}
	j, r, err := journal.Open(d, c, keep(&got))
	require.NoError(t, err)
	return j, r, got
}

// requireHolds checks that the journal on d opens with exactly these entries.
func requireHolds(t *testing.T, d disk.Disk, want []string) journal.Recovery {
	t.Helper()
	got, r, err := replay(d)
	require.NoError(t, err)
	require.Equal(t, want, got)
	return r
}

// replay opens the journal on d to see what is in it.
func replay(d disk.Disk) ([]string, journal.Recovery, error) {
	got := []string{}
	j, r, err := journal.Open(d, small, keep(&got))
	if err == nil {
		err = j.Close()
	}
	return got, r, err
}

// keep returns a replay callback that appends each entry, as text, to list.
func keep(list *[]string) func(journal.Entry) error {
	return func(e journal.Entry) error {
		*list = append(*list, fmt.Sprintf("%d:%s", e.Index, e.Data))
		return nil
	}
}

// appendEntries appends entries as one frame, and returns them as text, in the form that keep uses.
func appendEntries(t testing.TB, j *journal.Journal, texts ...string) (entries []string) {
	t.Helper()
	entries, err := tryAppend(j, texts...)
	require.NoError(t, err)
	return entries
}

func tryAppend(j *journal.Journal, texts ...string) (entries []string, err error) {
	var data [][]byte
	for i, text := range texts {
		entries = append(entries, fmt.Sprintf("%d:%s", int(j.Last())+1+i, text))
		data = append(data, []byte(text))
	}
	return entries, j.Append(data...)
}

// several makes a journal of several segments, with several frames in each and
// one to three entries in a frame, all of them synced.
func several(t testing.TB) (m *memory, entries []string) {
	t.Helper()
	return severalWith(t, small)
}

func severalWith(t testing.TB, c journal.Config) (m *memory, entries []string) {
	t.Helper()
	m = newMemory()
	j, _, _ := open(t, m, c)
	for i := range 18 {
		texts := []string{fmt.Sprint("first of ", i), "", fmt.Sprint("third of ", i)}[:1+i%3]
		entries = append(entries, appendEntries(t, j, texts...)...)
		require.NoError(t, j.Sync())
	}
	require.NoError(t, j.Close())
	require.GreaterOrEqual(t, len(m.files), 4, "this is too much for fewer files of %d bytes", c.SegmentSize)
	require.GreaterOrEqual(t, len(frames(m.files[m.last()].bytes)), 2)
	return m, entries
}

// frames returns the offsets of a segment's frames, according to their headers.
func frames(b []byte) (offsets []int) {
	for at := headerSize; at < len(b); at += headerSize + int(binary.LittleEndian.Uint32(b[at+4:])) {
		offsets = append(offsets, at)
	}
	return offsets
}

// The code below writes the format independently, from its description. That checks the
// description, and it lets the tests write things that no Journal would.

const headerSize = 32 // bytes in a segment's header, and in a frame's

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

func segmentBytes(version uint32, id, first uint64) []byte {
	b := []byte("zeyrho04")
	b = binary.LittleEndian.AppendUint32(b, version)
	b = binary.LittleEndian.AppendUint64(b, id)
	b = binary.LittleEndian.AppendUint64(b, first)
	return binary.LittleEndian.AppendUint32(b, crc32.Checksum(b, castagnoli))
}

// frame describes a hand-made frame for the first segment of a journal with the configuration small.
type frame struct {
	length        uint32
	first, synced uint64
	payload       []byte
}

func (f frame) bytes() []byte {
	seed := crc32.Checksum(binary.LittleEndian.AppendUint64(binary.LittleEndian.AppendUint64(nil, small.ID), 1), castagnoli)
	b := binary.LittleEndian.AppendUint32([]byte("FRAM"), f.length)
	b = binary.LittleEndian.AppendUint64(b, f.first)
	b = binary.LittleEndian.AppendUint64(b, f.synced)
	b = binary.LittleEndian.AppendUint32(b, crc32.Update(seed, castagnoli, f.payload))
	b = binary.LittleEndian.AppendUint32(b, crc32.Update(seed, castagnoli, b))
	return append(b, f.payload...)
}

// oneSegment returns a disk that holds one segment of a journal with the configuration small.
func oneSegment(parts ...[]byte) *memory {
	m := newMemory()
	m.files[name(1)] = &content{slices.Concat(parts...)}
	return m
}

// cutFront removes all files that may go.
func cutFront(j *journal.Journal, before uint64) error {
	for {
		if more, err := j.CutFront(before); !more {
			return err
		}
	}
}
