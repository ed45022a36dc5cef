package partition

import (
	"context"
	"errors"
	"fmt"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/internal/envelope"
	"zeyrho/steps/08-transactions/mvcc"
	"zeyrho/steps/08-transactions/shards/rebalance"
)

// ShardMap returns the sharding state of the first group, which has the latest shard map and any unfinished move.
func (c *Client) ShardMap(ctx context.Context) (rebalance.State, error) {
	first := c.view().groups[0]
	report, err := c.fetch(ctx, rebalance.Group(first), envelope.PathShardMap)
	if err != nil {
		return rebalance.State{}, err
	}
	if !report.Joined() {
		return rebalance.State{}, fmt.Errorf("the nodes of group %q were started without -group", first.Name)
	}

	if really := report.ShardMap.Groups[0]; really.Name != first.Name { // the shard map file lists the wrong group first, so ask the real first group
		if report, err = c.fetch(ctx, really, envelope.PathShardMap); err != nil {
			return rebalance.State{}, err
		}
	}
	return report.State, c.adopt(report.ShardMap)
}

// Move shifts a split point, so that the key range of the group goal.Name begins at the key goal.From. It does so in
// a series of small moves, and calls the progress callback after each one. The address goal.At is needed only for a
// new group that is not in the client's shard map file.
//
// Move may be stopped at any point, by ctx or by a crash of the client. The split point then stays where the last small
// move put it. If a small move is unfinished, the next request for one of its frozen keys finishes it.
func (c *Client) Move(ctx context.Context, goal Group, progress func(rebalance.Move)) error {
	if i := c.file.named(goal.Name); i >= 0 && goal.At == "" {
		goal.At = c.file[i].At
	}

	planned := 0 // the number of the last move that this call has planned
	refused := 0 // the number of the last planned move that was refused with ErrTooLate
	for {
		s, err := c.finishMoves(ctx)
		if err != nil {
			return err
		}
		if planned > 0 && s.Move.Goal.Name == goal.Name {
			if s.Move.Goal.From != goal.From {
				return fmt.Errorf("somebody else is moving the split point of group %q, to %.80q", goal.Name, s.Move.Goal.From)
			}
			progress(s.Move)
		}
		if g, ok := s.ShardMap.Named(goal.Name); ok && g.From == goal.From {
			return nil
		}

		if err := c.checkRunning(ctx, s.ShardMap, goal); err != nil {
			return err
		}

		plan := rebalance.Request{Move: s.ShardMap.Number + 1, Do: rebalance.Plan, Group: goal.Name, From: goal.From, At: goal.At}
		if plan.Move == refused {
			return fmt.Errorf("move %d cannot be planned: %w", refused, errForgotten)
		}
		switch err := c.sendPhase(ctx, s.ShardMap.Groups[0], plan); {
		case err == nil:
			planned = plan.Move
		case errors.Is(err, rebalance.ErrTooLate): // another client has used this move number
			planned, refused = 0, plan.Move
		default:
			return err
		}
	}
}

// checkRunning returns an error if the target of a move (the parameter goal) is a new group that does not answer.
// The first group, which plans all moves, would refuse such a move too. But its refusal takes so long that the
// client would time out without learning the reason.
func (c *Client) checkRunning(ctx context.Context, sm rebalance.ShardMap, goal Group) error {
	if _, known := sm.Named(goal.Name); known || goal.At == "" {
		return nil
	}
	if c.OnNewGroup != nil {
		c.OnNewGroup(goal)
	}
	if _, err := c.fetch(ctx, rebalance.Group(goal), envelope.PathStored); err != nil {
		return fmt.Errorf("group %q is new, so it must be running at %s, with -group %[1]s: %[3]w", goal.Name, goal.At, err)
	}
	return nil
}

// finishMoves finishes any move that is in progress, whoever began it, and returns the first group's
// state after that.
func (c *Client) finishMoves(ctx context.Context) (rebalance.State, error) {
	finished := 0 // the number of the last move for which this call has sent all phases
	for {
		s, err := c.ShardMap(ctx)
		if err != nil || !s.Moving() {
			return s, err
		}
		if s.Move.Number() == finished {
			return s, fmt.Errorf("move %d cannot be finished: %w", finished, errForgotten)
		}

		err = rebalance.Finish(s.Move, func(g rebalance.Group, r rebalance.Request) error { return c.awaitPhase(ctx, g, r) })
		if err != nil {
			return s, err
		}
		finished = s.Move.Number()
	}
}

// errForgotten is returned when some group refuses a move because it knows of a later one, yet the first group, which
// plans all moves, knows of no later move. That happens only if a group has lost part of its log, as in a
// restore from a backup.
var errForgotten = errors.New(`a group has heard of a move that the first group has not; "groups" shows which of them has gone back in time`)

// awaitPhase is like sendPhase, but retries the copy phase once after a timeout. On a slow link, the largest
// copy takes a little longer than the shell's timeout. The copy continues on the server, and the retry waits
// for it.
func (c *Client) awaitPhase(ctx context.Context, g rebalance.Group, r rebalance.Request) error {
	err := c.sendPhase(ctx, g, r)
	if r.Do == rebalance.Copy && errors.Is(err, kv.ErrUnknown) && ctx.Err() == nil {
		return c.sendPhase(ctx, g, r)
	}
	return err
}

// sendPhase asks group g to run a phase of a move. It need not send the Group header, because rebalance.Check
// refuses a phase that is meant for another group.
func (c *Client) sendPhase(ctx context.Context, g rebalance.Group, r rebalance.Request) error {
	remote, err := c.remote(g)
	if err != nil {
		return err
	}

	_, err = remote.Post(ctx, "/move", r)
	if _, conflict := errors.AsType[*mvcc.Conflict](err); conflict {
		return rebalance.ErrTooLate
	}
	return err
}
