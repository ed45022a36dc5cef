package store_test

import (
	"bytes"
	"encoding/binary"
	"errors"
	"flag"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/04-journal/disk"
	"zeyrho/steps/04-journal/durable"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/04-journal/store"
)

var (
	keyCount  = flag.Int("keys", 1000, "how many keys the comparisons use")
	valueSize = flag.Int("value", 100, "bytes of a value in the comparisons")
)

// BenchmarkRecover compares opening a journal with reading a plain file of the same
// records into a Go map. A frame of the journal holds 16 records, or one.
func BenchmarkRecover(b *testing.B) {
	var base float64 // 0 if -bench skips the baseline
	b.Run("bare", func(b *testing.B) {
		path := writePlain(b)
		base = recordsPerSecond(b, func() error { return readPlain(path) })
	})
	for _, perFrame := range []int{16, 1} {
		b.Run(fmt.Sprint("frames-of-", perFrame), func(b *testing.B) {
			dir := writeJournal(b, perFrame)
			rate := recordsPerSecond(b, func() error { return openJournal(dir) })
			if base > 0 {
				b.ReportMetric(rate/base, "ours/bare")
			}
		})
	}
}

const writesPerKey = 200

// recordsPerSecond times read, which must read all records, and reports its rate.
func recordsPerSecond(b *testing.B, read func() error) float64 {
	for b.Loop() {
		b.StopTimer()
		runtime.GC() // a store that starts has no garbage to collect
		b.StartTimer()
		require.NoError(b, read())
	}
	records := *keyCount * writesPerKey
	rate := float64(b.N*records) / b.Elapsed().Seconds()
	b.ReportMetric(rate, "records/s")
	b.ReportMetric(0, "ns/op") // 0 removes this metric from the output
	return rate
}

// onePutPerKey returns one put for each key. The journal and the plain file are both filled with these puts.
func onePutPerKey() (puts []machine.Request) {
	value := make([]byte, *valueSize)
	for i := range *keyCount {
		puts = append(puts, machine.Request{Command: kv.Put(fmt.Sprintf("key-%04d", i), value)})
	}
	return puts
}

func writeJournal(b *testing.B, perFrame int) (dir string) {
	dir = b.TempDir()
	d, err := disk.OpenDir(dir)
	require.NoError(b, err)
	e, err := durable.OpenEngine(d, durable.Config{Lazy: true})
	require.NoError(b, err)
	frames := slices.Collect(slices.Chunk(slices.Repeat(onePutPerKey(), writesPerKey), perFrame))
	for i, frame := range frames {
		if i == len(frames)-1 {
			require.NoError(b, e.Sync()) // so the last frame says that the others are synced, as it would on a server
		}
		_, err := e.Commit(frame)
		require.NoError(b, err)
	}
	require.NoError(b, errors.Join(e.Sync(), e.Close()))
	return dir
}

func openJournal(dir string) error {
	d, err := disk.OpenDir(dir)
	if err != nil {
		return err
	}
	s, err := store.Open(d, store.Config{})
	if err != nil {
		return err
	}
	return s.Close()
}

// A plain file is a list of records: a checksum, the lengths of key and value
// (four bytes each), the key, the value.
const plainHeader = 12

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

func writePlain(b *testing.B) (path string) {
	var text []byte
	for _, put := range onePutPerKey() {
		key, value, start := put.Command.Key, put.Command.Value, len(text)
		text = append(text, 0, 0, 0, 0) // leave room for the checksum
		text = binary.LittleEndian.AppendUint32(text, uint32(len(key)))
		text = binary.LittleEndian.AppendUint32(text, uint32(len(value)))
		text = append(append(text, key...), value...)
		binary.LittleEndian.PutUint32(text[start:], crc32.Checksum(text[start+4:], castagnoli))
	}
	path = filepath.Join(b.TempDir(), "file")
	require.NoError(b, os.WriteFile(path, bytes.Repeat(text, writesPerKey), 0o644))
	return path
}

func readPlain(path string) error {
	text, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	found := map[string][]byte{}
	for len(text) > 0 {
		value := plainHeader + int(binary.LittleEndian.Uint32(text[4:]))
		end := value + int(binary.LittleEndian.Uint32(text[8:]))
		if crc32.Checksum(text[4:end], castagnoli) != binary.LittleEndian.Uint32(text) {
			return errors.New("a plain file has a wrong checksum")
		}
		found[string(text[plainHeader:value])] = bytes.Clone(text[value:end])
		text = text[end:]
	}
	return nil
}
