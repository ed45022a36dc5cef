package main

import (
	"fmt"
	"strings"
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

func TestTheTalliesAreThePagesAnswers(t *testing.T) {
	var last *game
	play(func(_, _ string, g *game) { last = g })
	var got []string
	for _, c := range last.tallies {
		got = append(got, fmt.Sprintf("term %d: yes %v, no %v", c.term, c.yes, c.no))
	}
	assert.Equal(t, []string{
		"term 3: yes [n5], no [n2 n3 n4]",
		"term 4: yes [n4 n5], no [n2 n3]",
		"term 5: yes [n2 n4], no [n3 n5]",
		"term 5: yes [n3 n5], no [n2 n4]",
		"term 6: yes [n2 n3 n4 n5], no []",
		"term 7: yes [n3 n4 n5], no []",
	}, got)
}

func TestEveryTermInALogHasAColourOfItsOwn(t *testing.T) {
	play(func(_, _ string, g *game) {
		for _, e := range g.committed {
			for _, css := range []string{style, darkStyle} {
				_, rest, found := strings.Cut(css, fmt.Sprintf("--t%d: ", e.term))
				assert.True(t, found, "term %d", e.term)
				colour, _, _ := strings.Cut(rest, ";")
				assert.Equal(t, 1, strings.Count(css, colour), "term %d", e.term)
			}
		}
	})
}
