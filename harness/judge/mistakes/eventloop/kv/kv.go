// Package kv is the state machine of the event-loop store, a right store of another design that the judge must
// accept.
package kv

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
)

// The statuses of an Answer, as in HTTP.
const (
	ok         = 200
	badRequest = 400
	notFound   = 404
	superseded = 409
	noSession  = 410
	conflict   = 412
)

// command has the fields of Command in the given http.go, and arrives as its JSON.
type command struct {
	Op, Key, After, Session string
	Value                   []byte
	IfVersion               *int
	Limit, Seq              int
	Txn                     struct {
		If     map[string]int
		Put    map[string]string
		Delete []string
	}
}

// Pair is a key with its value and version.
type Pair struct {
	Key     string
	Value   []byte
	Version int
}

// Answer is the outcome of a command.
type Answer struct {
	Status  int
	Version int    `json:",omitzero"`
	Value   []byte `json:",omitzero"`
	Pairs   []Pair `json:",omitzero"`
	More    bool   `json:",omitzero"`
}

// lastWrite is what a session remembers.
type lastWrite struct {
	Seq    int
	Answer Answer
}

// Store is the state machine. Its JSON is its snapshot.
type Store struct {
	Revision int    // the version of the latest change
	Pairs    []Pair // sorted by key
	Sessions map[string]lastWrite
}

// New returns an empty store.
func New() *Store { return &Store{Sessions: map[string]lastWrite{}} }

// Snapshot returns everything that the store knows.
func (s *Store) Snapshot() ([]byte, error) { return json.Marshal(s) }

// Restore replaces the store with a snapshot.
func (s *Store) Restore(snapshot []byte) error {
	*s = *New()
	if err := json.Unmarshal(snapshot, s); err != nil {
		return fmt.Errorf("restore a snapshot: %w", err)
	}
	return nil
}

// Apply carries out a command, unless its session has seen it before.
func (s *Store) Apply(data []byte) Answer {
	var c command
	if json.Unmarshal(data, &c) != nil {
		return Answer{Status: badRequest}
	}
	if c.Seq == 0 {
		return s.run(c)
	}
	last, open := s.Sessions[c.Session]
	if !open {
		return Answer{Status: noSession}
	}
	if c.Seq < last.Seq {
		return Answer{Status: superseded}
	}
	if c.Seq > last.Seq {
		last = lastWrite{c.Seq, s.run(c)}
		s.Sessions[c.Session] = last
	}
	return last.Answer
}

func (s *Store) run(c command) Answer {
	current := s.lookUp(c.Key)
	switch {
	case c.Op == "open":
		s.Sessions[c.Session] = lastWrite{}
		return Answer{Status: ok}
	case c.Op == "list":
		return s.list(c)
	case c.Op == "txn":
		return s.transact(c)
	case c.IfVersion != nil && *c.IfVersion != current.Version:
		return Answer{Status: conflict, Version: current.Version}
	case c.Op == "put":
		s.Revision++
		s.set(c.Key, c.Value)
		return Answer{Status: ok, Version: s.Revision}
	case current.Version == 0:
		return Answer{Status: notFound}
	case c.Op == "get":
		return Answer{Status: ok, Version: current.Version, Value: current.Value}
	case c.Op == "delete":
		s.Revision++
		s.remove(c.Key)
		return Answer{Status: ok, Version: s.Revision}
	}
	return Answer{Status: badRequest}
}

func (s *Store) list(c command) Answer {
	page := Answer{Status: ok}
	from, _ := s.find(max(c.Key, c.After+"\x00"))
	for _, p := range s.Pairs[from:] {
		if !strings.HasPrefix(p.Key, c.Key) {
			break
		}
		if c.Limit > 0 && len(page.Pairs) == c.Limit {
			page.More = true
			break
		}
		page.Pairs = append(page.Pairs, p)
	}
	return page
}

func (s *Store) transact(c command) Answer {
	for key, version := range c.Txn.If {
		if s.lookUp(key).Version != version {
			return Answer{Status: conflict}
		}
	}
	s.Revision++
	for key, value := range c.Txn.Put {
		s.set(key, []byte(value))
	}
	for _, key := range c.Txn.Delete {
		s.remove(key)
	}
	return Answer{Status: ok, Version: s.Revision}
}

// find returns the place at which key is, or would be.
func (s *Store) find(key string) (i int, found bool) {
	return slices.BinarySearchFunc(s.Pairs, key, func(p Pair, key string) int { return strings.Compare(p.Key, key) })
}

// lookUp returns a pair of version 0 if key is absent.
func (s *Store) lookUp(key string) Pair {
	if i, found := s.find(key); found {
		return s.Pairs[i]
	}
	return Pair{}
}

func (s *Store) set(key string, value []byte) {
	i, found := s.find(key)
	if !found {
		s.Pairs = slices.Insert(s.Pairs, i, Pair{})
	}
	s.Pairs[i] = Pair{key, value, s.Revision}
}

func (s *Store) remove(key string) {
	if i, found := s.find(key); found {
		s.Pairs = slices.Delete(s.Pairs, i, i+1)
	}
}
