package main

import (
	"maps"
	"slices"
	"strings"
)

// Store is a state machine: the same commands in the same order always give the same store.
type Store struct {
	Items   map[string]Item
	Version int // counts the writes, so that no two of them share a version

	Sessions map[string]Session

	Steps map[string]Step // for each shard that has come or gone, its last phase here

	Owner string // whose log this is, such as "group b"; "" until claim has run
}

func NewStore() *Store {
	return &Store{Items: map[string]Item{}, Sessions: map[string]Session{}, Steps: map[string]Step{}}
}

// Apply carries out one command.
func (s *Store) Apply(cmd Command) Result {
	for _, key := range keysOf(cmd) {
		if !s.serves(shardOf(key)) {
			return Result{Status: WrongGroup}
		}
	}
	switch cmd.Op {
	case "get":
		return s.get(cmd)
	case "put", "delete":
		return s.write(cmd)
	case "list":
		return s.list(cmd)
	case "open": // with a session, a client can retry safely
		if _, known := s.Sessions[cmd.Session]; !known {
			s.Sessions[cmd.Session] = Session{}
		}
		return Result{Status: OK}
	case "txn":
		return s.transact(cmd.Txn)
	case "step":
		return s.step(cmd.Value)
	}
	return Result{Status: BadRequest}
}

func (s *Store) get(cmd Command) Result {
	item, exists := s.Items[cmd.Key]
	if !exists {
		return Result{Status: NotFound}
	}
	return Result{Status: OK, Value: item.Value, Version: item.Version}
}

func (s *Store) write(cmd Command) Result {
	old, exists := s.Items[cmd.Key]
	// Compare-and-set: refuse if somebody has written since the client read.
	if cmd.IfVersion != nil && *cmd.IfVersion != old.Version {
		return Result{Status: Conflict, Version: old.Version}
	}
	if cmd.Op == "delete" && !exists {
		return Result{Status: NotFound}
	}
	s.Version++
	if cmd.Op == "delete" {
		delete(s.Items, cmd.Key)
	} else {
		s.Items[cmd.Key] = Item{Key: cmd.Key, Value: cmd.Value, Version: s.Version}
	}
	return Result{Status: OK, Version: s.Version}
}

func (s *Store) list(cmd Command) Result {
	var items []Item
	for _, key := range slices.Sorted(maps.Keys(s.Items)) {
		if strings.HasPrefix(key, cmd.Key) && key > cmd.After && s.serves(shardOf(key)) {
			items = append(items, s.Items[key])
		}
	}
	if cmd.Limit > 0 && len(items) > cmd.Limit {
		return Result{Status: OK, Items: items[:cmd.Limit], More: true}
	}
	return Result{Status: OK, Items: items}
}
