package lab

import (
	"context"
	"fmt"
	"io"
	"strings"

	"zeyrho/harness/lab/termname"
)

// notePromotions adds the terms in which a node is known to have led. A node's own term proves that only if it
// leads: otherwise it may be a fence, or name the candidate that the node has voted for.
func (o *operator) notePromotions(all []view) {
	o.termsMu.Lock()
	defer o.termsMu.Unlock()
	for _, v := range all {
		o.promotions.Add(v.LastTerm)
		if v.Role == "leader" {
			o.promotions.Add(v.Term)
		}
	}
}

// terms returns a copy of what decides how this shell writes a term.
func (o *operator) terms() termname.Set {
	o.termsMu.Lock()
	defer o.termsMu.Unlock()
	return termname.Of(o.promotions.Shared()...)
}

// log prints the end of a node's log file.
func (o *operator) log(ctx context.Context, id int, lines []int, out io.Writer) error {
	var text strings.Builder
	err := o.nodes.tail(ctx, id, lines, &text)
	fmt.Fprint(out, o.terms().ShortenLog(text.String()))
	return err
}
