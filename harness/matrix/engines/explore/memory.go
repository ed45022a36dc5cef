package explore

import (
	"encoding/binary"
	"fmt"
	"slices"
	"strconv"
)

// Word is the number of bytes that one load or store moves.
const Word = 8

// Memory stands for memory that processes share. A single load or store moves at most one aligned
// Word, and other tasks may run before each. So anything larger can be seen half written. An access
// from outside the tasks does not yield.
type Memory struct {
	w     *World
	name  string
	bytes []byte
}

// NewMemory returns size bytes of zeros.
func (w *World) NewMemory(name string, size int) *Memory {
	return &Memory{w, name, make([]byte, size)}
}

// Size returns the number of bytes.
func (m *Memory) Size() int { return len(m.bytes) }

// Write stores p at off, from left to right.
func (m *Memory) Write(off int, p []byte) {
	m.move("store", off, p, func(shared, own []byte) { copy(shared, own) })
}

// Read loads len(p) bytes from off, from left to right.
func (m *Memory) Read(off int, p []byte) {
	m.move("load", off, p, func(shared, own []byte) { copy(own, shared) })
}

func (m *Memory) move(what string, off int, p []byte, copy func(shared, own []byte)) {
	for len(p) > 0 {
		n := min(len(p), Word-off%Word)
		m.w.step()
		copy(m.bytes[off:off+n], p[:n])
		m.log(what, off, p[:n])
		off, p = off+n, p[n:]
	}
}

// Load loads the word at off, a multiple of Word.
func (m *Memory) Load(off int) uint64 {
	var word [Word]byte
	m.Read(off, word[:])
	return binary.LittleEndian.Uint64(word[:])
}

// Store stores v in the word at off, a multiple of Word.
func (m *Memory) Store(off int, v uint64) {
	m.Write(off, binary.LittleEndian.AppendUint64(nil, v))
}

// log adds a line to the narrative. It shows the bytes as text if they are printable and as a number
// otherwise. A memory of one word needs no offset.
func (m *Memory) log(what string, off int, p []byte) {
	if !m.w.telling {
		return
	}
	value, place := strconv.Quote(string(p)), m.name
	if slices.ContainsFunc(p, func(b byte) bool { return b < ' ' || b > '~' }) {
		var word [Word]byte
		copy(word[:], p)
		value = fmt.Sprint(binary.LittleEndian.Uint64(word[:]))
	}
	if len(m.bytes) > Word {
		place = fmt.Sprintf("%s[%d]", m.name, off)
	}
	m.w.running.Logf("%s %s = %s", what, place, value)
}
