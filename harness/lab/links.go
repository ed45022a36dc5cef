package lab

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"zeyrho/steps/support/shell"
)

// links returns a phrase that names the nodes n is cut off from, or "" if there are none.
func (n *node) links() string {
	var others []string
	for id, cut := range n.cut {
		if cut {
			others = append(others, name(id))
		}
	}
	if others == nil {
		return ""
	}
	slices.Sort(others)
	return "is cut off from " + strings.Join(others, ", ")
}

// tell sends the node that same line. The node itself then drops the messages; see package host of step 05.
func (n *node) tell() {
	if n.up() {
		fmt.Fprintln(n.in, n.links())
	}
}

// link returns a verb that cuts or heals the links between a node and the other nodes named, or all
// others if none are named. This is a network partition. Clients can still reach every node.
func (c *Cluster) link(cut bool) does {
	return func(_ context.Context, id int, others []int, out io.Writer) error {
		return c.with(id, func(n *node) error {
			if o := slices.Max(append(others, 0)); o > len(c.nodes) {
				return fmt.Errorf("has no link to n%d: there are n1 to n%d", o, len(c.nodes))
			}
			for _, o := range c.nodes {
				if o != n && (len(others) == 0 || slices.Contains(others, o.id)) {
					n.cut[o.id], o.cut[id] = cut, cut
					o.tell()
				}
			}
			n.tell()
			fmt.Fprintf(out, "n%d %s\n", id, cmp.Or(n.links(), "reaches all others"))
			return nil
		})
	}
}

// healVerb returns "heal", which repairs every link if it names no node.
func (o *operator) healVerb() shell.Verb {
	c := o.nodes
	v := o.about("heal [N] [M]...", c.link(false))
	healNamed := v.Run
	v.Run = func(ctx context.Context, words []shell.Word, out io.Writer) error {
		if len(words) > 0 {
			return healNamed(ctx, words, out)
		}
		c.mu.Lock()
		defer c.mu.Unlock()
		for _, n := range c.nodes {
			clear(n.cut)
			n.tell()
		}
		fmt.Fprintln(out, "every node reaches all others")
		return nil
	}
	return v
}
