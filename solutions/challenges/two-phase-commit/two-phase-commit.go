//go:build solution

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

// Part goes through the log like a write, so all nodes reach the same vote, and the next leader knows it.
func (n *Node) Part(body json.RawMessage) Result {
	if startedAs() == shardMap { // a part could overwrite its plans
		return Result{Status: BadRequest}
	}
	if len(body) > 4*maxParcel { // it might never reach a follower, and hold up all later entries
		return Result{Status: BadRequest}
	}
	return n.Execute(Command{Op: "part", Value: body})
}

// part carries out a part. A coordinator may send it twice, or long after the transaction has ended.
func (s *Store) part(body []byte) Result {
	var args PartArgs
	if json.Unmarshal(body, &args) != nil || !args.isValid() {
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
		s.lock(txn)
		s.Prepared[args.ID] = txn
		return Result{Status: OK}
	}
	s.unlock(s.Prepared[args.ID])
	delete(s.Prepared, args.ID)
	s.Outcomes[args.ID] = args.Do
	if args.Do == "commit" {
		s.transact(txn) // it cannot fail: the keys were locked
	}
	return Result{Status: OK}
}

func (args PartArgs) isValid() bool {
	known := args.Do == "prepare" || args.Do == "commit" || args.Do == "abort"
	return known && args.ID != ""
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
	return slices.ContainsFunc(keysOf(cmd), func(key string) bool { return locked[key] })
}

func (s *Store) locksPrefix(prefix string) bool {
	for key := range s.lockedKeys() {
		if strings.HasPrefix(key, prefix) {
			return true
		}
	}
	return false
}

// lockedKeys returns the lock table: every key that a prepared transaction reads or writes.
// The table follows from Prepared, so a snapshot leaves it out and the first call rebuilds it.
func (s *Store) lockedKeys() map[string]bool {
	if s.locks == nil {
		s.locks = map[string]bool{}
		for _, held := range s.Prepared {
			s.lock(held)
		}
	}
	return s.locks
}

func (s *Store) lock(held Txn) {
	for _, key := range keysOf(Command{Txn: held}) {
		s.lockedKeys()[key] = true
	}
}

func (s *Store) unlock(held Txn) {
	for _, key := range keysOf(Command{Txn: held}) {
		delete(s.lockedKeys(), key)
	}
}
