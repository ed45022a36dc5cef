package main

import (
	"encoding/json"
	"slices"
	"strings"
)

const Locked = 423 // it did not happen: a transaction is in doubt, so ask again

// PartArgs is this group's part in a transaction that spans several.
type PartArgs struct {
	Do  string // prepare, commit or abort
	ID  string
	Txn json.RawMessage // for prepare, and for the commit at the last group, which does not prepare
}

func (n *Node) Part(body json.RawMessage) Result {
	return n.Execute(Command{Op: "part", Value: body})
}

func (s *Store) part(body []byte) Result {
	var args PartArgs
	if json.Unmarshal(body, &args) != nil || args.ID == "" || !slices.Contains([]string{"prepare", "commit", "abort"}, args.Do) {
		return Result{Status: BadRequest}
	}
	// Whichever of commit and abort is first in the log wins, and nothing that comes later counts.
	if outcome, ended := s.Outcomes[args.ID]; ended {
		if outcome != args.Do {
			return Result{Status: Superseded}
		}
		return Result{Status: OK}
	}
	txn, prepared := s.Prepared[args.ID]
	if !prepared && args.Do != "abort" {
		var err error
		if txn, err = parseTxn(args.Txn); err != nil {
			return Result{Status: BadRequest}
		}
		if status := s.vote(txn); status != OK {
			s.Outcomes[args.ID] = "abort" // a no must stay a no: a copy of this request may follow
			return Result{Status: status}
		}
	}
	if args.Do == "prepare" {
		s.Prepared[args.ID] = txn
		return Result{Status: OK}
	}
	delete(s.Prepared, args.ID)
	s.Outcomes[args.ID] = args.Do
	if args.Do == "commit" {
		s.transact(txn) // it cannot fail: the keys were locked
	}
	return Result{Status: OK}
}

// vote returns OK if this group could carry out txn now.
func (s *Store) vote(txn Txn) int {
	cmd := Command{Txn: txn}
	if slices.ContainsFunc(keysOf(cmd), func(key string) bool { return !s.serves(shardOf(key)) }) {
		return WrongGroup
	}
	if s.meetsLock(cmd) {
		return Locked
	}
	for key, version := range txn.If {
		if s.Items[key].Version != version {
			return Conflict
		}
	}
	return OK
}

// meetsLock reports whether a command reads or writes a locked key.
func (s *Store) meetsLock(cmd Command) bool {
	if cmd.Op == "list" {
		return s.locksPrefix(cmd.Key)
	}
	locked := s.lockedKeys()
	return slices.ContainsFunc(keysOf(cmd), func(key string) bool { return slices.Contains(locked, key) })
}

func (s *Store) locksPrefix(prefix string) bool {
	return slices.ContainsFunc(s.lockedKeys(), func(key string) bool { return strings.HasPrefix(key, prefix) })
}

// lockedKeys returns every key that a prepared transaction reads or writes.
func (s *Store) lockedKeys() (keys []string) {
	for _, held := range s.Prepared {
		keys = append(keys, keysOf(Command{Txn: held})...)
	}
	return keys
}
