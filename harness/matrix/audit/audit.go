// Package audit checks the invariants inside one node of steps 05 to 08.
//
// The types of steps 05 to 08 list their invariants. A broken invariant may do no harm for a long
// time, and the harm that it does in the end points elsewhere. So the simulated worlds check them
// after every turn.
//
// This package looks at one node alone. Package clustersim compares nodes with each other, and with what
// they have been told.
package audit

import (
	"fmt"

	"zeyrho/harness/matrix/recipe"
)

// Breach is the error for a broken invariant.
type Breach struct {
	Invariant string // its name, in a few words
	Text      string // what is wrong; a sentence about the node, without its name
}

func (b *Breach) Error() string { return b.Invariant + ": " + b.Text }

func breach(invariant, format string, args ...any) error {
	return &Breach{invariant, fmt.Sprintf(format, args...)}
}

// Auditor watches one process of a node. The zero Auditor checks nothing.
type Auditor struct{ checks []func() error }

// New returns the auditor of n. It has nothing to check at a control plane.
func New(n *recipe.Node) *Auditor {
	a := new(Auditor)
	if n.Replication == nil {
		return a
	}

	a.checks = append(a.checks, replica(n.Replica), applying(n.Replica), log(n.Log))
	a.checks = append(a.checks, pending(n.Replication), leader(n.Replication), follower(n.Replication))
	if f := n.Failover; f != nil {
		a.checks = append(a.checks, voters(f.Members), transactions(n.Replica))
		if f.Election() != nil {
			a.checks = append(a.checks, candidate(f.Election()))
		}
	}
	return a
}

// Check returns the first broken invariant as a *Breach, or nil. Call it when every module has had
// its tick.
func (a *Auditor) Check() error {
	for _, check := range a.checks {
		if err := check(); err != nil {
			return err
		}
	}
	return nil
}

// nothing stands in for a check whose fields are missing from a reader's own solution.
func nothing() error { return nil }
