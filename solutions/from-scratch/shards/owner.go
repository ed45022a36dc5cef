package main

import (
	"fmt"
	"log"
	"os"
	"slices"
	"strings"
)

// The owners of a directory, apart from "group NAME".
const (
	shardMap  = "the shard map"
	unsharded = "a store without a group"
)

// startedAs returns the owner that the environment names.
func startedAs() string {
	switch {
	case group != "":
		return "group " + group
	case os.Getenv("ROUTES") != "":
		return shardMap
	}
	return unsharded
}

func isGroup(owner string) bool { return strings.HasPrefix(owner, "group ") }

func beginsWithEveryShard(owner string) bool { return owner == "group a" || !isGroup(owner) }

// claim writes owner into the log's first entry, where every replay begins. It refuses a log that
// has another owner. It must run before any entry is applied.
func (n *Node) claim(owner string) error {
	had := n.store.Owner
	servesTheSame := had == unsharded && beginsWithEveryShard(owner)
	switch {
	case had == owner:
		return nil
	case n.log.Last().Index == 0: // no entry yet, so none can change its meaning
	case had != "" && !servesTheSame:
		return fmt.Errorf("DIR belongs to %s, but this node was started as %s. Correct GROUP and ROUTES, or DIR", had, owner)
	case !isGroup(owner) && n.hasSteps():
		return fmt.Errorf("DIR belongs to a group, but this node was started as %s. Set GROUP as it was, or correct DIR", owner)
	default: // we must believe the operator, but leave a way back: this start may yet fail
		replaceFile("wal.old", readFile("wal"))
		log.Printf("DIR now belongs to %s. If that is wrong, stop this node and rename wal.old to wal", owner)
	}
	n.store.Owner = owner
	entries := n.log.From(n.log.First().Index)
	entries[0].Snapshot = toJSON(n.store)
	n.log.Replace(entries)
	return nil
}

// hasSteps reports whether a phase has ever got into this log. Only a group lets one in.
func (n *Node) hasSteps() bool {
	isStep := func(e Entry) bool { return e.Command.Op == "step" }
	return len(n.store.Steps) > 0 || slices.ContainsFunc(n.log.entries, isStep)
}

// isStranger reports whether a message comes from a node of another group. The caller holds the lock.
func (n *Node) isStranger(theirs string) bool {
	if theirs != group && !n.metStranger {
		n.metStranger = true
		log.Printf("this node has GROUP=%q, and ignores a peer with GROUP=%q. Correct GROUP or PEERS", group, theirs)
	}
	return theirs != group
}
