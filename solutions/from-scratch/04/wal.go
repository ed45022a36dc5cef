package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"log"
	"os"
	"syscall"
)

// Entry is a command and its place in the log.
type Entry struct {
	Index   int
	Command Command
}

// Log is the write-ahead log: a file with one line of JSON for each entry.
type Log struct {
	file    *os.File
	entries []Entry // what the file holds
}

func OpenLog() *Log {
	file, err := os.OpenFile("wal", os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o644)
	must(err)
	data := readFile("wal")
	size := len(data)

	// A crash may leave a torn tail: half a line. Nobody was told that it was safe, so cut it off.
	data = cutAtHole(data)
	whole := bytes.LastIndexByte(data, '\n') + 1
	data = data[:whole]
	if whole == 0 && size > len(toJSON(Entry{})) { // the first line is synced before any other
		must(fmt.Errorf("wal is damaged in its first line: repair it, but do not cut it"))
	}

	l := &Log{file: file}
	for line := range bytes.Lines(data) {
		var e Entry
		must(json.Unmarshal(line, &e))
		l.entries = append(l.entries, e)
	}
	if whole < size {
		saveTail(whole)
	}
	must(file.Truncate(int64(whole))) // only now: a start that fails must change nothing

	fsync("wal") // the last run may have died between a write and its fsync
	fsync(".")   // a file's name is in its directory, which must reach the disk as well

	if len(l.entries) == 0 {
		l.Append(Entry{}) // a placeholder at index 0, so that every entry has one before it
	}
	return l
}

// cutAtHole drops everything from the first hole on. A disk saves the sectors of a write in any
// order, so a power failure can leave one out. That is a hole: zeros, from the start of the write
// or of the sector up to the sector's end. Any other zero is damage, and ends the program.
func cutAtHole(data []byte) []byte {
	const sectorSize = 512
	// One zero at the start of a line may be a hole or damage. Either way, we know what it hides.
	data = bytes.ReplaceAll(data, []byte("\n\x00\""), []byte("\n{\""))

	firstZero := bytes.IndexByte(data, 0) // JSON never holds a zero byte
	if firstZero < 0 {
		return data
	}
	nextSector := (firstZero/sectorSize + 1) * sectorSize
	end := min(nextSector, len(data))
	beginsLikeHole := firstZero%sectorSize == 0 || data[firstZero-1] == '\n'
	endsLikeHole := bytes.Count(data[firstZero:end], []byte{0}) == end-firstZero
	if !beginsLikeHole || !endsLikeHole {
		must(fmt.Errorf("wal is damaged at byte %d: repair it, but do not cut it", firstZero))
	}
	return data[:firstZero]
}

// saveTail appends to wal.cut what is about to be cut off. Without checksums, damage to
// acknowledged entries can look exactly like a torn tail.
func saveTail(from int) {
	tail := readFile("wal")[from:]
	cut, err := os.OpenFile("wal.cut", os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o644)
	must(err)
	_, err = cut.Write(tail)
	must(err)
	must(cut.Sync())
	must(cut.Close())
	fsync(".") // wal.cut may be new
	log.Printf("wal has a torn or damaged tail: moving %d bytes to wal.cut", len(tail))
}

func (l *Log) Last() Entry { return l.entries[len(l.entries)-1] }

// Append adds entries to the log. After an error nobody knows what the file holds,
// so the program ends, and the next start finds out.
func (l *Log) Append(entries ...Entry) {
	_, err := l.file.Write(toJSON(entries...))
	must(err)
	must(l.file.Sync()) // fsync: Write only reaches the kernel's memory
	l.entries = append(l.entries, entries...)
}

// readFile returns nil for a missing file. Any other error must not pass for "no data".
func readFile(name string) []byte {
	data, err := os.ReadFile(name)
	if !os.IsNotExist(err) {
		must(err)
	}
	return data
}

func fsync(name string) {
	file, err := os.Open(name)
	must(err)
	defer file.Close()
	must(file.Sync())
}

// lockDir keeps a second store out of DIR: it would take the first one's latest write for a torn
// tail. The kernel releases the lock when the program ends, even by kill -9.
func lockDir() {
	dir, err := syscall.Open(".", syscall.O_RDONLY, 0) // the garbage collector would close an os.File
	must(err)
	if err := syscall.Flock(dir, syscall.LOCK_EX|syscall.LOCK_NB); err != nil {
		must(fmt.Errorf("cannot lock DIR; stop the store that is running in it: %w", err))
	}
}
