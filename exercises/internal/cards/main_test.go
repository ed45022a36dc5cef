package main

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestTheRulesLeadToThePagesAnswers(t *testing.T) {
	got := map[string]string{}
	play(func(name, _ string, g *game) {
		for _, c := range g.cards {
			if c.role == leader || c.role == candidate {
				got[name] += fmt.Sprintf("%s is %s in term %d, ", c.name, c.role, c.term)
			}
		}
		got[name] += fmt.Sprint(len(g.committed), " committed")
	})
	assert.Equal(t, map[string]string{
		"start":      "n1 is leader in term 2, 3 committed",
		"round-1":    "n4 is candidate in term 4, 3 committed",
		"split-vote": "n2 is candidate in term 5, n3 is candidate in term 5, 3 committed",
		"round-2":    "n2 is leader in term 6, 4 committed",
		"round-3":    "n2 is leader in term 6, n3 is leader in term 7, 6 committed",
		"round-4":    "n3 is leader in term 7, 6 committed",
	}, got)
}

func TestEveryCardEndsWithBothAcknowledgedWrites(t *testing.T) {
	var last *game
	play(func(_, _ string, g *game) { last = g })
	for _, c := range last.cards {
		assert.Equal(t, []entry{{1, noOp}, {2, noOp}, {2, "x=1"}, {6, noOp}, {7, noOp}, {7, "x=3"}}, c.log, c.name)
	}
}
