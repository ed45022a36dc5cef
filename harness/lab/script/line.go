package script

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
)

// Line is a command of a script, such as:
//
//	cluster nodes=3                 start three nodes, of which n1 leads; cold: before they have met
//	write n1 put k v if absent      a client writes; "write n1" takes several on the lines below
//	read n2 k level=stale           a client reads
//	deliver n1 n2                   the oldest message from n1 to n2 arrives
//	cut leader, kill 2              faults, in the words of the step's shell
//	settle                          messages arrive and time passes until nobody has any news
//
// The file usage.txt lists the common verbs, and a step adds its own. A word that a verb would not
// use is an error.
type Line struct {
	*World
	Words []string            // the verb, then its arguments
	Input string              // the lines below
	Hear  func(answer string) // if not nil, it is called with the client's answer, in the shell's words

	options int // the index of the first word that may be an option
}

// Word returns the word at the given index, or "". The verb is at 0.
func (s Line) Word(at int) string {
	if at < len(s.Words) {
		return s.Words[at]
	}
	return ""
}

// Has reports whether the line has the option word.
func (s Line) Has(word string) bool { return slices.Contains(s.Words[s.options:], word) }

// Value returns the text after name=, or "".
func (s Line) Value(name string) string {
	for _, word := range s.Words[s.options:] {
		if value, ok := strings.CutPrefix(word, name+"="); ok {
			return value
		}
	}
	return ""
}

// Number returns the number after name=, or 0 if it is missing or not a number.
func (s Line) Number(name string) int {
	n, _ := strconv.Atoi(s.Value(name))
	return n
}

// Nodes returns how many nodes the verb "cluster" asks for: three, unless it says otherwise.
func (s Line) Nodes() int {
	return min(cmp.Or(max(s.Number("nodes"), 0), 3), maxNodes) // Check refuses what is out of range
}

// Acks returns the replication.Config.Acks that the verb "cluster" asks for.
func (s Line) Acks() int {
	switch s.Value("acks") {
	case "async":
		return 1
	case "all":
		return replication.All
	}
	return s.Number("acks")
}

// Member returns the node named by the word at the given index, or nil.
func (s Line) Member(at int) *Member { return s.member(s.Word(at)) }

// member returns the node meant by n2, 2 or leader, or nil.
func (w *World) member(name string) *Member {
	if name == "leader" {
		return w.Leader()
	}
	id, err := node.ParseID("n" + strings.TrimPrefix(strings.ToLower(name), "n"))
	if err != nil || int(id) > len(w.Members) {
		return nil
	}
	return w.Members[id-1]
}
