package main

import (
	"encoding/json"
	"os"
	"slices"
	"strconv"
	"strings"
)

// firstMembers is the list that holds until the log has another. It is nil without MEMBERS.
var firstMembers = numbers(os.Getenv("MEMBERS"))

// numbers returns the nodes in a list such as 1,2,3 or 2=127.0.0.1:7072,3=127.0.0.1:7073.
func numbers(list string) (ids []int) {
	for _, item := range strings.Fields(strings.ReplaceAll(list, ",", " ")) {
		name, _, _ := strings.Cut(item, "=")
		id, err := strconv.Atoi(name)
		must(err)
		ids = append(ids, id)
	}
	return ids
}

// machines returns every node that may ever run: this one, and those in PEERS.
func (n *Node) machines() []int {
	ids := []int{myID}
	for _, p := range n.peers {
		ids = append(ids, p.id)
	}
	return ids
}

// members returns the nodes whose votes and disks count: the last list in the log, committed or
// not. It is looked up every time, so it is right after a restart, a snapshot or a truncation.
func (n *Node) members() []int {
	for index := n.log.Last().Index; index > n.commitIndex; index-- {
		if cmd := n.log.At(index).Command; cmd.Op == "members" {
			return listIn(cmd)
		}
	}
	return n.committedMembers()
}

func (n *Node) committedMembers() []int {
	switch {
	case n.store.Members != nil:
		return n.store.Members
	case firstMembers != nil:
		return firstMembers
	}
	return n.machines()
}

func (n *Node) isMember(id int) bool { return slices.Contains(n.members(), id) }

// isOutside reports whether this node may neither lead nor be a candidate. Until its removal
// is committed it may do both: perhaps no other node has that entry, and so none can win.
func (n *Node) isOutside() bool {
	for _, e := range n.log.From(n.commitIndex + 1) {
		if e.Command.Op == "members" && slices.Contains(listIn(e.Command), myID) {
			return false
		}
	}
	return !slices.Contains(n.committedMembers(), myID)
}

func listIn(cmd Command) (members []int) {
	must(json.Unmarshal(cmd.Value, &members))
	return members
}
