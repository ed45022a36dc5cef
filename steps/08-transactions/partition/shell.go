//go:build !js

package partition

import (
	"context"
	"errors"
	"fmt"
	"io"
	"text/tabwriter"
	"time"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/01-map/shell"
	"zeyrho/steps/03-server/server"
	"zeyrho/steps/08-transactions/rebalance"
)

const helpMove = `make GROUP begin at KEY, while clients go on writing
The keys between the old border and the new pass to their new group, at most 1000 at a
time. If you stop halfway, the border stays where it has got to, and nothing is lost.
A new group gets the keys from KEY up to the next border. Start it first; if it is not
in this shell's map, add its addresses.`

// Verbs returns the shell's verbs for groups.
func (c *Client) Verbs() []shell.Verb {
	return []shell.Verb{
		{Name: "groups", Help: "show which keys each group has", Run: c.showGroups},
		{Name: "move", Usage: "GROUP KEY [URL,...]", Help: helpMove, Run: c.moveBorder},
	}
}

func (c *Client) showGroups(ctx context.Context, args []shell.Word, out io.Writer) error {
	if len(args) > 0 {
		return shell.UsageError("it takes no arguments")
	}
	s, err := c.Layout(ctx)
	if err != nil {
		return err
	}

	fmt.Fprintf(out, "layout %d\n", s.Layout.Number)
	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	for _, g := range s.Layout.Groups {
		share := s.Layout.Share(g.Name)
		fmt.Fprintf(table, "%s\t%v\n", g.Name, share)
	}
	for _, g := range c.file {
		if _, hasShare := s.Layout.Named(g.Name); !hasShare {
			fmt.Fprintf(table, "%s\tno keys yet; \"move %s %s\" gives it some\n", g.Name, g.Name, g.From)
		}
	}
	if s.Moving() {
		m := s.Move
		fmt.Fprintf(table, "move %d is unfinished: %v, from %s to %s\n", m.Number(), m.Span, m.Giver, m.Taker)
		fmt.Fprintln(table, `a request for a frozen key finishes it, and so does the next "move"`)
	}
	return table.Flush()
}

func (c *Client) moveBorder(ctx context.Context, args []shell.Word, out io.Writer) error {
	if len(args) < 2 || len(args) > 3 {
		return shell.UsageError("it takes a group, and the key at which that group will begin")
	}
	goal := Group{Name: args[0].Text, From: args[1].Text}
	if len(args) == 3 {
		goal.At = args[2].Text
	}
	if err := kv.CheckKey(goal.From); err != nil {
		return err
	}

	s, err := c.Layout(ctx)
	if err != nil {
		return err
	}
	if s.Moving() {
		fmt.Fprintf(out, "first finishing move %d: %v, from %s to %s\n", s.Move.Number(), s.Move.Span, s.Move.Giver, s.Move.Taker)
	}

	moved, shown := 0, time.Now()
	err = c.Move(ctx, goal, func(m rebalance.Move) {
		moved += m.Keys
		reached, _ := m.Layout.Named(goal.Name)
		if reached.From != goal.From && time.Since(shown) >= time.Second {
			fmt.Fprintf(out, "%d keys so far; %s begins at %.80q\n", moved, goal.Name, reached.From)
			shown = time.Now()
		}
	})
	if p, ok := errors.AsType[*server.Problem](err); ok && p.Code == server.CodeInvalid {
		return errors.New(p.Detail) // it says what to type instead; path and status would only distract
	}
	if err != nil {
		return err
	}
	fmt.Fprintf(out, "ok, %s begins at %.80q; keys moved: %d\n", goal.Name, goal.From, moved)
	return nil
}
