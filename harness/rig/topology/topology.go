// Package topology describes the nodes of a run, and which of them make a quorum.
package topology

import (
	"fmt"
	"slices"
	"strings"
)

// Group is a set of nodes that replicate one log.
type Group struct {
	Name    string // empty if it is the only group
	Nodes   int    // how many nodes it has; they are numbered from 1
	Members []int  // the nodes that count towards a quorum, in ascending order
}

// NewGroup returns a group in which every node is a member.
func NewGroup(name string, nodes int) Group {
	g := Group{Name: name, Nodes: nodes}
	g.Members = g.Except()
	return g
}

// Quorum returns the size of the smallest majority of the members.
func (g Group) Quorum() int { return len(g.Members)/2 + 1 }

// Except returns all nodes but the given ones, members or not, in a new slice.
func (g Group) Except(some ...int) (others []int) {
	for node := 1; node <= g.Nodes; node++ {
		if !slices.Contains(some, node) {
			others = append(others, node)
		}
	}
	return others
}

// NextMember returns the first member after node. The first of all comes after the last.
func (g Group) NextMember(node int) int {
	i, _ := slices.BinarySearch(g.Members, node+1)
	return g.Members[i%len(g.Members)]
}

// MembersVariable returns the setting that tells a reader's node who the members are, such as MEMBERS=1,2,3.
func (g Group) MembersVariable() string {
	return "MEMBERS=" + strings.ReplaceAll(strings.Trim(fmt.Sprint(g.Members), "[]"), " ", ",")
}
