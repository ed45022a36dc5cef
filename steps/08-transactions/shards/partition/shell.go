//go:build !js

package partition

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"text/tabwriter"
	"time"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/server"
	"zeyrho/steps/08-transactions/internal/envelope"
	"zeyrho/steps/08-transactions/shards/rebalance"
	"zeyrho/steps/support/saved"
	"zeyrho/steps/support/shell"
)

const helpMove = `make GROUP begin at KEY, while clients go on writing
The keys between the old split point and the new pass to their new group, at most 1000 at
a time. If you stop halfway, the split point stays where it has got to, and nothing is lost.
A new group gets the keys from KEY up to the next split point. Start it first; if it is not
in this shell's map, add its addresses.`

const helpRejoin = `make GROUP take the shard map that the other groups have
It is for a group that has gone back in time, or comes from another store: "groups" says so.
Keys that it does not own are quarantined; GET /layout/aside shows them. Keys
that it has lost stay lost, so look for its latest directories first.`

// reportTimeout is how long the shell waits for a group to report its state, if the command can continue without the report.
const reportTimeout = 2 * time.Second

// Verbs returns the shell commands for sharding: groups, move and rejoin.
func (c *Client) Verbs() []shell.Verb {
	return []shell.Verb{
		{Name: "groups", Help: "show which keys each group has", Run: c.showGroups},
		{Name: "move", Usage: "GROUP KEY [URL,...]", Help: helpMove, Run: c.moveSplitPoint},
		{Name: "rejoin", Usage: "GROUP", Help: helpRejoin, Run: c.rejoinGroup},
	}
}

func (c *Client) showGroups(ctx context.Context, args []shell.Word, out io.Writer) error {
	if len(args) > 0 {
		return shell.UsageError("this command takes no arguments")
	}
	s, err := c.ShardMap(ctx)
	if err != nil {
		return err
	}

	fmt.Fprintf(out, "layout %d\n", s.ShardMap.Number)
	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	for _, g := range s.ShardMap.Groups {
		share := s.ShardMap.Share(g.Name)
		fmt.Fprintf(table, "%s\t%v\n", g.Name, share)
	}
	for _, g := range c.file {
		if _, hasShare := s.ShardMap.Named(g.Name); !hasShare {
			fmt.Fprintf(table, "%s\tno keys yet; \"move %s %s\" gives it some\n", g.Name, g.Name, g.From)
		}
	}
	if s.Moving() {
		fmt.Fprintf(table, "move %d is unfinished: %s\n", s.Move.Number(), c.describe(ctx, s.Move))
		fmt.Fprintln(table, `a request for a frozen key finishes it, and so does the next "move"`)
	}
	if err := table.Flush(); err != nil {
		return err
	}

	for _, r := range c.reports(ctx) {
		if r.Waiting {
			fmt.Fprintf(out, "warning: group %q was restored, and serves no keys until it has heard from all other groups\n", r.Group)
		}
		if warning := r.Warning(); warning != "" {
			fmt.Fprintln(out, "warning:", warning)
			fmt.Fprintf(out, "  keys in %s: %d; \"rejoin %[1]s\" would quarantine %[3]d\n", r.Group, r.Keys, r.Strays)
		}
	}
	return nil
}

// known returns the groups in the current shard map, followed by those that are only in the shard map file.
func (c *Client) known() Groups {
	all := slices.Clone(c.view().groups)
	for _, g := range c.file {
		if all.named(g.Name) < 0 {
			all = append(all, g)
		}
	}
	return all
}

// reports fetches the report of each known group, in parallel. A group that does not answer gets an empty report.
func (c *Client) reports(ctx context.Context) []rebalance.Report {
	ctx, cancel := context.WithTimeout(ctx, reportTimeout)
	defer cancel()

	all := c.known()
	reports := make([]rebalance.Report, len(all))
	var asking sync.WaitGroup
	for i, g := range all {
		asking.Go(func() { reports[i], _ = c.fetch(ctx, rebalance.Group(g), envelope.PathStored) })
	}
	asking.Wait()
	return reports
}

// awaitWarningsCleared waits, for at most reportTimeout, until the other groups have noticed that group g has rejoined.
// They notice only when they next compare their sharding state with g's. Until then they still report a
// disagreement with g, and refuse every phase of a move.
func (c *Client) awaitWarningsCleared(ctx context.Context, g Group) {
	ctx, cancel := context.WithTimeout(ctx, reportTimeout)
	defer cancel()

	unaware := func(r rebalance.Report) bool { return r.Missed.Group == g.Name }
	for slices.ContainsFunc(c.reports(ctx), unaware) {
		select {
		case <-time.After(reportTimeout / 20):
		case <-ctx.Done():
			return
		}
	}
}

func (c *Client) rejoinGroup(ctx context.Context, args []shell.Word, out io.Writer) error {
	if len(args) != 1 {
		return shell.UsageError("expected the name of a group")
	}
	if _, err := c.ShardMap(ctx); err != nil { // refresh the shard map, which may not list the group yet
		return err
	}
	g, err := c.known().Named(args[0].Text)
	if err != nil {
		return err
	}

	remote, err := c.remote(rebalance.Group(g))
	if err != nil {
		return err
	}
	if _, err := remote.Post(ctx, "/rejoin", envelope.RejoinRequest{Group: g.Name}); err != nil {
		return err
	}
	c.awaitWarningsCleared(ctx, g)
	_, unfinished := c.finishMoves(ctx) // finish any unfinished move first, because it may still change the key range that is printed below
	s, err := c.fetch(ctx, rebalance.Group(g), envelope.PathShardMap)
	if err != nil {
		return err
	}

	fmt.Fprintf(out, "ok, %s has %v\n", g.Name, s.ShardMap.Share(g.Name))
	if s.Aside > 0 {
		at := strings.TrimRight(saved.List(c.addressesOf(rebalance.Group(g)).At)[0], "/")
		fmt.Fprintf(out, "keys quarantined: %d; to see them, type curl -L %s%s in a terminal\n", s.Aside, at, envelope.PathAside)
	}
	return unfinished
}

// describe returns a description of a planned move: its key range, source and destination. It gets the key range from
// the source group, because that group may have frozen only part of the planned range.
func (c *Client) describe(ctx context.Context, m rebalance.Move) string {
	ctx, cancel := context.WithTimeout(ctx, reportTimeout)
	defer cancel()

	source, err := c.fetch(ctx, m.Where(rebalance.Freeze), envelope.PathShardMap)
	if err != nil {
		return fmt.Sprintf("at most %v, from %s to %s; %s does not answer", m.Span, m.Source, m.Destination, m.Source)
	}
	if source.Move.Number() == m.Number() {
		m = source.Move
	}
	return fmt.Sprintf("%v, from %s to %s", m.Span, m.Source, m.Destination)
}

// parseGoal parses the arguments of "move": the group, its new split point and, for a new group, its addresses.
func parseGoal(args []shell.Word) (Group, error) {
	if len(args) < 2 || len(args) > 3 {
		return Group{}, shell.UsageError("expected a group, and the key at which that group will begin")
	}
	goal := Group{Name: args[0].Text, From: args[1].Text}
	if len(args) == 3 {
		goal.At = args[2].Text
		if err := goal.claimAddresses(map[string]string{}); err != nil {
			return Group{}, shell.UsageError(err.Error())
		}
	}
	return goal, kv.CheckKey(goal.From)
}

func (c *Client) moveSplitPoint(ctx context.Context, args []shell.Word, out io.Writer) error {
	goal, err := parseGoal(args)
	if err != nil {
		return err
	}

	s, err := c.ShardMap(ctx)
	if err != nil {
		return err
	}
	if g, known := s.ShardMap.Named(goal.Name); known && goal.At != "" && goal.At != g.At {
		return fmt.Errorf("group %q is not new, and a move does not change its addresses; leave them out", g.Name)
	}

	moved, shown := 0, time.Now()
	if s.Moving() {
		fmt.Fprintf(out, "first finishing move %d: %s\n", s.Move.Number(), c.describe(ctx, s.Move))
		if s, err = c.finishMoves(ctx); err != nil {
			return err
		}
		moved = s.Move.Keys
	}
	err = c.Move(ctx, goal, func(m rebalance.Move) {
		moved += m.Keys
		reached, _ := m.ShardMap.Named(goal.Name)
		if reached.From != goal.From && time.Since(shown) >= time.Second {
			fmt.Fprintf(out, "%d keys so far; %s begins at %.80q\n", moved, goal.Name, reached.From)
			shown = time.Now()
		}
	})
	if p, ok := errors.AsType[*server.Problem](err); ok && p.Code == server.CodeInvalid {
		return errors.New(p.Detail) // return only Detail, which says what to type instead; the HTTP path and status would distract
	}
	if err != nil {
		return err
	}
	fmt.Fprintf(out, "ok, %s begins at %.80q; keys moved: %d\n", goal.Name, goal.From, moved)
	return nil
}
