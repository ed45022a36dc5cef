package cluster07_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/lab/script"
	"zeyrho/harness/lab/script/cluster07"
	"zeyrho/harness/lab/script/scriptstory"
	"zeyrho/harness/lab/story/diagram"
)

// roles returns each node's role and term after the moves, as a picture shows them.
func roles(t *testing.T, moves string) string {
	var picture diagram.State
	play(t, silentAudience{}, moves).Paint(&picture)
	var all []string
	for _, l := range picture.Logs {
		all = append(all, strings.TrimSpace(l.Role+" "+l.TermName))
	}
	return strings.Join(all, ", ")
}

func TestPlainRaftHasNoneOfTheExtensions(t *testing.T) {
	for _, c := range []struct{ extension, moves, with, without string }{
		{"pre-vote", "kill n1; timeout n3", "down, 1.n1, asks 1.n1", "down, 1.n1, candidate 2"},
		{"check quorum", "kill n2; kill n3; wait 600ms", "1.n1, down, down", "leader 1.n1, down, down"},
		{"leader stickiness", "cut n1 n3; wait until n3 sends n2 RequestVote; deliver", "leader 1.n1, 1.n1, asks 1.n1", "leader 1.n1, 2.n3, leader 2.n3"},
	} {
		assert.Equal(t, c.with, roles(t, "cluster; wait; "+c.moves), "with "+c.extension)
		assert.Equal(t, c.without, roles(t, "cluster raft=plain; wait; "+c.moves), "without "+c.extension)
	}
}

func TestInPlainRaftATimerFiresOnlyInAMoveThatAsksForIt(t *testing.T) {
	const overdue = "kill n1; pause n2; pause n3; wait 3s; resume n2; resume n3"
	for moves, want := range map[string]string{
		"kill n1; cut n3" + strings.Repeat("; timeout n3", 9) + "; get k at n2": "down, 1.n1, candidate 10",
		"kill n1; timeout n2; timeout n3; deliver":                              "down, candidate 2, candidate 2",
		"kill n1; timeout n2; timeout n3; deliver; elect n2":                    "down, leader 3.n2, 3",

		overdue + "; get k at n2":      "down, 1.n1, 1.n1",
		overdue + "; elect n3":         "down, 2, leader 2.n3",
		overdue + "; cut n2; pass 1ms": "down, candidate 2, candidate 2",
	} {
		assert.Equal(t, want, roles(t, "cluster raft=plain; "+moves), moves)
	}
}

func TestInPlainRaftTheWinnersLateRequestGetsNoSecondVote(t *testing.T) {
	const moves = "cluster raft=plain; cut n2; put k v; deliver; heal; timeout n2; timeout n3; deliver n3 n1; deliver n1 n3; deliver n3 n2 last; deliver n3 n2"
	assert.NotContains(t, play(t, silentAudience{}, moves).Text.String(), "n2 → n3: you have my vote")
}

func TestPlainRaftRefusesAMoveThatItCannotMake(t *testing.T) {
	for move, want := range map[string]string{
		"timeout n1":                     "n1 is already the leader, and a leader's timer never runs out",
		"timeout n2":                     "n2 is down",
		"elect n3":                       "n3 is paused",
		"timeout n4":                     "n4 is not a voter",
		"retire n1":                      "plain Raft has no handover",
		"cluster raft=fancy":             `unexpected "raft=fancy"`,
		"cluster lease=300ms raft=plain": `unexpected "raft=plain"`,
	} {
		w := play(t, silentAudience{}, "cluster raft=plain; kill n2; pause n3; join")
		assert.ErrorContains(t, w.Do(script.Line{Words: strings.Fields(move)}), want)
	}
}

func TestStoriesThatASandboxHasSavedStillPlay(t *testing.T) {
	t.Chdir("testdata")
	scriptstory.Run(t, cluster07.Begin)
}
