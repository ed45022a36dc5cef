package sharding

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
)

// This file says what follows from the steps that the groups have taken. Each function takes those of one shard, in order.

// passage is a step that has reached its group.
type passage struct {
	step
	group  string
	status int // the group's answer
}

// lastTaken returns the highest move for which a group has taken a kind of step, or 0.
func lastTaken(passages []passage, group, do string) (move int) {
	for _, p := range passages {
		if p.group == group && p.Do == do && p.status == http.StatusOK {
			move = max(move, p.Move)
		}
	}
	return move
}

// hasServed reports whether a group has served the shard at some time after the first since passages.
func hasServed(passages []passage, since int, group string) bool {
	for end := since; end <= len(passages); end++ {
		frozen, installed := lastTaken(passages[:end], group, freeze), lastTaken(passages[:end], group, install)
		if installed > frozen || frozen == 0 && group == "a" {
			return true
		}
	}
	return false
}

// standsAt reports whether a move has got no further than a moment. It takes only that move's steps.
func standsAt(passages []passage, at moment) bool {
	if at.after {
		return len(passages) > 0 && passages[len(passages)-1].Do == at.do
	}
	return !slices.ContainsFunc(passages, func(p passage) bool { return p.Do == at.do })
}

// keepsCopy reports whether a group has frozen the shard, and has taken no step since.
func keepsCopy(passages []passage, group string) bool {
	return lastTaken(passages, group, freeze) > max(lastTaken(passages, group, install), lastTaken(passages, group, drop))
}

// installedTwice returns two installs of one move that different groups have taken, if there are any.
func installedTwice(passages []passage) (first, second passage, found bool) {
	installs := map[int]passage{}
	for _, p := range passages {
		if p.Do != install || p.status != http.StatusOK {
			continue
		}
		if earlier, seen := installs[p.Move]; seen && earlier.group != p.group {
			return earlier, p, true
		}
		installs[p.Move] = p
	}
	return first, second, false
}

// insistsOnLateFreeze reports whether the last steps are all freezes that got 409.
func insistsOnLateFreeze(passages []passage) bool {
	const several = 5
	isOther := func(p passage) bool { return p.Do != freeze || p.status != http.StatusConflict }
	return len(passages) >= several && !slices.ContainsFunc(passages[len(passages)-several:], isOther)
}

// diagnose returns the mistake that a mover's steps show. If they show none, it returns the test's own suspicion.
func diagnose(passages []passage, suspicion string) string {
	if suspicion != "" && insistsOnLateFreeze(passages) { // a test without a suspicion may have lost no answer
		return "A 409 for the freeze says that the move is over. It is not a failure."
	}
	frozenAt, installedAt, frozen := map[int]string{}, map[int]string{}, 0
	for _, p := range passages {
		taken := p.status == http.StatusOK
		switch {
		case p.Do == install && frozenAt[p.Move] == p.group:
			return fmt.Sprintf("Move %d goes from %s to %[2]s. If the shard is there already, answer 200 and send no phase.", p.Move, p.group)
		case p.Do == install && installedAt[p.Move] != "" && installedAt[p.Move] != p.group:
			return fmt.Sprintf("Move %d was sent to two destinations, %s and %s. Its destination must be in the shard map before the first phase, and no mover may replace that plan.", p.Move, installedAt[p.Move], p.group)
		case p.Do == install && taken:
			installedAt[p.Move] = p.group
		case p.Do == drop && taken && installedAt[p.Move] == "":
			return fmt.Sprintf("The drop of move %d came before any group had taken its install. Until then, the source has the only copy.", p.Move)
		case p.Do == freeze && p.Move > frozen && frozen > 0 && installedAt[frozen] == "":
			return fmt.Sprintf("Move %d began before move %d had ended. Finish the plan that is in the shard map first, whatever its destination is.", p.Move, frozen)
		case p.Do == freeze && taken:
			frozen, frozenAt[p.Move] = max(frozen, p.Move), p.group
		}
	}
	if frozen > 0 && installedAt[frozen] == "" {
		return strings.TrimSpace(fmt.Sprintf("Move %d has frozen the shard, and no group has taken its install. %s", frozen, suspicion))
	}
	return suspicion
}
