package main

import (
	"maps"
	"os"
	"slices"
	"unicode/utf8"
)

const WrongGroup = 421 // it did not happen: ask another group

// group names this node's cluster. It is "" if the store is not sharded.
var group = os.Getenv("GROUP")

// shardOf returns a key's first character.
func shardOf(key string) string {
	_, size := utf8.DecodeRuneInString(key)
	return key[:size]
}

// serves reports whether this group may read and write the keys of a shard.
func (s *Store) serves(shard string) bool {
	if last, moved := s.Steps[shard]; moved {
		return last.Do == "install"
	}
	return beginsWithEveryShard(s.Owner)
}

// keysOf returns every key that a command reads or writes. For a list, that is its prefix.
func keysOf(cmd Command) []string {
	keys := slices.Clone(cmd.Txn.Delete)
	keys = slices.AppendSeq(keys, maps.Keys(cmd.Txn.If))
	keys = slices.AppendSeq(keys, maps.Keys(cmd.Txn.Put))
	if cmd.Key != "" {
		keys = append(keys, cmd.Key)
	}
	return keys
}

// writesPlan reports whether a command writes a key under which the shard map keeps a plan.
func writesPlan(cmd Command) bool {
	isRead := cmd.Op == "get" || cmd.Op == "list"
	cmd.Txn.If = nil // a condition only reads
	return !isRead && slices.ContainsFunc(keysOf(cmd), isShard)
}
