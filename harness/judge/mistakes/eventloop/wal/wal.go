// Package wal is the event-loop store's write-ahead log.
//
// A record is one line of the file: its checksum, a space, and its text. Each is synced before the next
// is written, so only the last line can be torn.
package wal

import (
	"bytes"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"
)

// File is an open list of records. A record must hold no newline and no zero byte.
// After an error, a File must not be used again.
type File struct {
	path string
	file *os.File
}

// Open opens or creates the file at path and returns its records, all of which are on the disk by then.
func Open(path string) (*File, [][]byte, error) {
	file, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o644)
	if err != nil {
		return nil, nil, err
	}
	f := &File{path, file}
	records, err := f.repair()
	if err != nil {
		return nil, nil, errors.Join(fmt.Errorf("%s: %w", path, err), file.Close())
	}
	return f, records, nil
}

// repair reads the records and cuts off a torn tail. It syncs, because the last run may have died before it could.
func (f *File) repair() ([][]byte, error) {
	data, err := io.ReadAll(f.file)
	if err != nil {
		return nil, err
	}
	records, size, err := decode(data)
	if err != nil {
		return nil, err
	}
	if err := f.file.Truncate(int64(size)); err != nil {
		return nil, err
	}
	return records, errors.Join(f.file.Sync(), f.syncDir())
}

// Append adds a record, and returns when it is on the disk.
func (f *File) Append(record []byte) error {
	if _, err := f.file.Write(encode(record)); err != nil {
		return err
	}
	return f.file.Sync()
}

// Reset replaces all records with one. A crash leaves either the old ones or the new one.
func (f *File) Reset(record []byte) error {
	err := f.file.Close()
	if err != nil {
		return err
	}
	draft := f.path + ".new"
	if f.file, err = os.OpenFile(draft, os.O_WRONLY|os.O_CREATE|os.O_TRUNC|os.O_APPEND, 0o644); err != nil {
		return err
	}
	if err := f.Append(record); err != nil {
		return err
	}
	if err := os.Rename(draft, f.path); err != nil {
		return err
	}
	return f.syncDir()
}

// Close closes the file.
func (f *File) Close() error { return f.file.Close() }

func (f *File) syncDir() error {
	dir, err := os.Open(filepath.Dir(f.path))
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}

func encode(record []byte) []byte {
	return fmt.Appendf(nil, "%08x %s\n", crc32.ChecksumIEEE(record), record)
}

// decode returns the records in data, and how many bytes they take without a torn tail.
func decode(data []byte) (records [][]byte, size int, err error) {
	for line := range bytes.Lines(data) {
		text, whole := bytes.CutSuffix(line, []byte("\n"))
		last, hole := size+len(line) == len(data), bytes.IndexByte(line, 0) >= 0
		if last && (!whole || hole) {
			break
		}
		_, record, _ := bytes.Cut(text, []byte(" "))
		if !bytes.Equal(line, encode(record)) {
			return nil, 0, fmt.Errorf("the record at byte %d is damaged", size)
		}
		records, size = append(records, record), size+len(line)
	}
	return records, size, nil
}
