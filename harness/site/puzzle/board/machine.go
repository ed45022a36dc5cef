//go:build board

package main

import (
	"cmp"
	"fmt"
	"slices"
)

// What the small store finds around it. Only one node acts at a time, and enter sets these for it.
var (
	myID      int
	peerAddrs []string
	acting    *machine
)

// machine is a node of the small store, with its disk and its cable.
type machine struct {
	board   *board
	name    string
	node    *Node // while it is down, the node as it was last seen
	log     *Log
	files   map[string][]byte
	isDown  bool
	isCut   bool
	cutFrom *machine
}

// Log is the log on a machine's disk. The methods that only read it are the small store's.
type Log struct{ entries []Entry }

func OpenLog() *Log                        { return acting.log }
func (l *Log) Append(entries ...Entry)     { l.entries = append(l.entries, entries...) }
func (l *Log) Replace(entries []Entry)     { l.entries = slices.Clone(entries) }
func replaceFile(name string, data []byte) { acting.files[name] = data }
func readFile(name string) []byte          { return acting.files[name] }

func must(err error) {
	if err != nil {
		panic(err)
	}
}

func (m *machine) enter() {
	acting, myID, peerAddrs = m, slices.Index(m.board.machines, m)+1, nil
	for _, other := range m.board.machines {
		if other != m {
			peerAddrs = append(peerAddrs, other.name)
		}
	}
}

// insertDisk gives the machine an empty disk.
func (m *machine) insertDisk() {
	m.log, m.files = &Log{entries: []Entry{{}}}, map[string][]byte{}
	m.boot()
}

// boot replaces the node with one that knows only what is on the disk.
func (m *machine) boot() {
	m.enter()
	m.node = NewNode()
}

func (m *machine) leads() bool { return !m.isDown && m.node.role == leader }

func (m *machine) reaches(other *machine) bool {
	isUp := !m.isDown && !other.isDown
	return isUp && !m.isCut && !other.isCut && m.cutFrom != other && other.cutFrom != m
}

func (m *machine) seat() string { return string(m.node.store.Items["seat"].Value) }

func (m *machine) boxes() (boxes []Box) {
	for _, e := range m.log.entries[1:] {
		boxes = append(boxes, Box{e.Index, e.Term, cmp.Or(string(e.Command.Value), e.Command.Op)})
	}
	return boxes
}

func (m *machine) has(content string) bool {
	return slices.ContainsFunc(m.log.entries, func(e Entry) bool { return string(e.Command.Value) == content })
}

// turn lets the node act, and tells what has changed. A panic takes down only this node.
func (m *machine) turn(act func(n *Node)) {
	b, n := m.board, m.node
	defer func() {
		if cause := recover(); cause != nil {
			m.isDown = true
			b.hurt("a node panicked", "%s has crashed with a panic: %v.", m.name, cause)
		}
	}()
	led, boxes, commit, seat := m.leads(), m.boxes(), n.commitIndex, m.seat()
	m.enter()
	act(n)

	if led && !m.leads() {
		b.say("%s steps down", m.name)
	}
	if !led && m.leads() {
		b.say("%s now leads in term %d", m.name, n.currentTerm)
	}
	for _, box := range boxes {
		switch {
		case n.log.Has(box.Index, box.Term):
		case box.Index <= commit:
			b.say("%s erases entry %d (%s), which it has already applied. Its map stays as it is, although the new box is solid", m.name, box.Index, box.Content)
		default:
			b.say("%s erases entry %d (%s)", m.name, box.Index, box.Content)
		}
	}
	if n.commitIndex > commit {
		m.tellCommit(commit+1, seat)
	}
	b.noteVote(m)
}

// tellCommit tells that the node has applied the entries from index first on, to a map that had oldSeat.
func (m *machine) tellCommit(first int, oldSeat string) {
	verb := "applies"
	if m.leads() {
		verb = "commits"
	}
	told := fmt.Sprintf("%s %s %s", m.name, verb, span(first, m.node.commitIndex))
	if m.seat() == oldSeat {
		m.board.say("%s", told)
		return
	}
	m.board.say("%s, and gives the seat to %s", told, m.seat())
	m.board.noteSeat(m)
}

func span(first, last int) string {
	if first == last {
		return fmt.Sprint("entry ", first)
	}
	return fmt.Sprintf("entries %d to %d", first, last)
}
