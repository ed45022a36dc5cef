//go:build solution

// This file is no part of the lesson. It opens the directories that an earlier answer wrote.

package main

import (
	"encoding/json"
	"strconv"
	"strings"
)

// attemptInOldDirectory returns a session's latest attempt in a shard map that has a key SESSION/SEQ
// for each transaction. It reports false if the keys cannot be read.
func (n *Node) attemptInOldDirectory(session string) (last Attempt, ok bool) {
	older := n.Execute(Command{Op: "list", Key: session + "/"})
	for _, item := range older.Items {
		seq, _ := strconv.Atoi(strings.TrimPrefix(item.Key, session+"/"))
		if seq > last.Seq && json.Unmarshal(item.Value, &last) == nil {
			last.Seq = seq
		}
	}
	return last, older.Status == OK
}
