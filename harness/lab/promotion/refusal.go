package promotion

import (
	"fmt"
	"slices"
)

// TooFew is the error that means that the logs of the nodes that answer may all lack an acknowledged write.
type TooFew struct {
	Best string // the node with the most up-to-date of those logs; "" if all are empty

	answered string // says how many nodes have answered
}

// Error says why nobody was promoted, and how to force it.
func (e *TooFew) Error() string {
	advice := "bring back the other nodes' logs"
	if e.Best != "" {
		advice += fmt.Sprintf(`, or force it with "promote %s" and lose what only they have`, e.Best)
	}
	return fmt.Sprintf("%s, so nobody was promoted; %s", e.answered, advice)
}

// refusal returns nil if one of these nodes has every acknowledged write that is still on a disk.
func refusal(nodes []Node) error {
	voters, logs, whole := len(nodes), 0, 0
	for _, n := range nodes {
		voters = max(voters, n.Voters)
		if n.Last > 0 {
			logs++
		}
		if n.Last > 0 && !n.Torn {
			whole++
		}
	}

	// The logs must overlap with every quorum. If a write needs few disks, a majority does not.
	needed := voters/2 + 1
	for _, n := range nodes {
		if n.Acks > 0 {
			needed = max(needed, voters-n.Acks+1)
		}
	}
	if whole >= needed || logs == voters { // if every voter has shown a log, none can be better
		return nil
	}

	err := &TooFew{answered: fmt.Sprintf("only %d of %d nodes answered", len(nodes), voters)}
	if whole < len(nodes) {
		err.answered = fmt.Sprintf("only %d of %d nodes answered with an intact log", whole, voters)
	}
	if logs > 0 {
		err.Best = slices.MaxFunc(nodes, Compare).Name
	}
	return err
}

// confirmFences looks at every node again, to see that all fences were in place at the same time.
//
// Say n2 is fenced and then wiped. While the fence of n3 is still on its way, n3 follows the old
// leader, who therefore trusts the new disk of n2. Those two would be a quorum that no fence stops.
func confirmFences(nodes []Node, look func(Node) (Node, error)) error {
	for i, fenced := range nodes {
		now, err := look(fenced)
		if err != nil {
			return fmt.Errorf("%s has stopped answering, so nobody was promoted: %w", fenced.Name, err)
		}
		if now.Term != fenced.Term {
			return leftTerm(fenced, now)
		}
		nodes[i] = now
	}
	markReplaced(nodes)
	return refusal(nodes) // a log may have lost its end in the meantime
}
