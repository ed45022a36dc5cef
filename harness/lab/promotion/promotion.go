// Package promotion is the rule behind "promote longest": fence the nodes, compare their logs, and
// choose the most up-to-date one. The shell, the stories and the simulator's operator all call it.
package promotion

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"zeyrho/steps/05-replication/node"
)

// Node is what a voter says about itself.
type Node struct {
	Name     string
	Cluster  string    // the ID of the cluster whose log it has; "" if the log is empty
	History  string    // differs between a restored cluster and its original; "" if it was never restored
	Term     node.Term // the latest term that it has entered
	Leads    bool
	LastTerm node.Term // the term of its last entry
	Last     uint64    // the index of that entry; 0 if the log is empty
	Torn     bool      // whether the log has lost its end, or is on a new disk, and has not caught up since

	Voters int // how many voters it knows of, with itself
	Acks   int // how many disks it waits for when it leads; 0 if unknown

	Disk         uint64            // the number of its disk
	Replacements node.Replacements // the disks that it knows to have replaced others
}

// Requests are how Longest reaches a node. Each returns what the node then says about itself.
type Requests struct {
	Fence func(Node) (Node, error) // moves it to its next term, and waits until that term is on its disk
	Look  func(Node) (Node, error) // changes nothing
}

// Longest chooses a leader among the voters that answer. If one of them leads and none has heard of
// a later term, it returns that leader, with Leads set. Otherwise the caller must promote the choice.
//
// If their logs may all lack an acknowledged write, it fences nobody and returns a *TooFew.
func Longest(nodes []Node, ask Requests) (Node, error) {
	nodes = ofLargestCluster(nodes)
	if len(nodes) == 0 {
		return Node{}, errors.New("no node that could become leader is responding")
	}

	latest := slices.MaxFunc(nodes, func(a, b Node) int { return cmp.Compare(a.Term, b.Term) }).Term
	for _, n := range nodes {
		if n.Leads && n.Term == latest {
			return n, nil
		}
	}

	markReplaced(nodes)
	if err := refusal(nodes); err != nil {
		return Node{}, err
	}
	if err := fenceAll(nodes, fenceNumber(nodes, latest), ask.Fence); err != nil {
		return Node{}, err
	}
	if err := confirmFences(nodes, ask.Look); err != nil {
		return Node{}, err
	}
	return slices.MaxFunc(nodes, Compare), nil
}

// ofLargestCluster returns a copy of nodes without those whose disks belong to another cluster or history than most do.
//
// An empty log belongs to any cluster, but is left out of a restored one, as if its node had not answered: a
// restore skips a million terms, and each would take a fence.
func ofLargestCluster(nodes []Node) []Node {
	type identity struct{ cluster, history string }
	sizes, largest := map[identity]int{}, identity{}
	for _, n := range nodes {
		if n.Cluster == "" {
			continue
		}
		own := identity{n.Cluster, n.History}
		sizes[own]++
		if sizes[own] > sizes[largest] {
			largest = own
		}
	}

	return slices.DeleteFunc(slices.Clone(nodes), func(n Node) bool {
		if n.Cluster == "" {
			return largest.history != ""
		}
		return identity{n.Cluster, n.History} != largest
	})
}

// fenceNumber returns a term's number that no leader has reached, not even one that does not answer.
//
// A node is promoted in the term after the fence of a majority, so one of these nodes knows of that
// fence at least. If no log ends in the latest term, that may be such a fence. Then a leader may
// have begun the next term, although none of these nodes has heard of it.
func fenceNumber(nodes []Node, latest node.Term) uint64 {
	hadLeader := slices.ContainsFunc(nodes, func(n Node) bool { return n.LastTerm == latest })
	if hadLeader {
		return latest.Number() + 1
	}
	return latest.Number() + 2
}

// fenceAll brings all nodes to terms with the number goal. One fence per node would not do: a node
// that has missed term 2.n3 would go from 1.n1 to 2.n2, and still follow n3.
func fenceAll(nodes []Node, goal uint64, fence func(Node) (Node, error)) error {
	for i, n := range nodes {
		for nodes[i].Term.Number() < goal {
			fenced, err := fence(nodes[i])
			if err != nil {
				return fmt.Errorf("%s could not be fenced, so nobody was promoted: %w", n.Name, err)
			}

			// If it has entered another term in the meantime, goal may be too low. A second shell may
			// be about to promote a node.
			if fenced.Term.Number() != nodes[i].Term.Number()+1 {
				return leftTerm(nodes[i], fenced)
			}
			nodes[i] = fenced
		}
	}
	return nil
}

// leftTerm returns the error for a node whose term has changed without Longest asking for that.
func leftTerm(before, now Node) error {
	return fmt.Errorf("%s has gone from term %v to %v, so nobody was promoted; make sure that nobody else is promoting, and try again", before.Name, before.Term, now.Term)
}

// Compare puts the less up to date of two logs first. If they end at the same position, a log that
// has lost entries comes first: it may have filled their positions with something else.
func Compare(a, b Node) int {
	order := cmp.Or(cmp.Compare(a.LastTerm, b.LastTerm), cmp.Compare(a.Last, b.Last))
	switch {
	case order != 0 || a.Torn == b.Torn:
		return order
	case a.Torn:
		return -1
	}
	return 1
}
