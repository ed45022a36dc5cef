//go:build board

package main

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
)

// maxGames is how many games are played against one rule. The first nearly always refutes it.
const maxGames = 12

// attacker knows where the rule of one box can go wrong.
type attacker struct {
	possible string    // a condition that holds in the situations that can arise
	small    situation // the largest values up to which every situation is compared
	playable situation // the largest values for which a game is played

	fit  func(situation) situation // returns a situation that can arise: this one, if it can
	size func(situation) int       // a smaller situation is easier to learn from

	// plan takes a situation in which hers differs from Raft's rule. It returns the size of a cluster, and a script that
	// brings the situation about. The script is nil if the difference is harmless, or if another situation shows the harm.
	plan func(hers *formula, s situation) (nodes int, script func(*game))
}

var attackers = map[string]attacker{"vote-rule": voteAttacker, "commit-rule": commitAttacker}

func boxCalled(name string) RuleBox {
	return RuleBoxes[slices.IndexFunc(RuleBoxes, func(box RuleBox) bool { return box.Name == name })]
}

// judge compares a rule with Raft's. Where the two differ, it lets the nodes play that situation under the rule.
func judge(box RuleBox, text string) Verdict {
	hers, mistake := parseRule(box, text)
	if mistake != "" {
		return Verdict{Kind: Unjudged, Says: string(mistake)}
	}
	a, rafts := attackers[box.Name], box.formula(box.Rafts)

	var unrefuted, tooLarge []situation
	for _, situations := range []func() []situation{a.smallSituations, func() []situation { return a.largeSituations(hers, rafts) }} {
		var differences []situation
		for _, s := range situations() {
			switch value := hers.value(s); {
			case math.IsNaN(value):
				return Verdict{Kind: Unjudged, Says: fmt.Sprintf("This rule divides by zero when %s.", box.spell(s))}
			case !isNumber(value) && s.isWithin(a.playable):
				return Verdict{Kind: Unjudged, Says: fmt.Sprintf("This rule's numbers get too large when %s.", box.spell(s))}
			case isNumber(value) && value != rafts.value(s):
				differences = append(differences, s)
			}
		}
		slices.SortFunc(differences, a.compare)

		games := 0
		for _, s := range slices.Compact(differences) {
			nodes, script := a.plan(hers, s)
			switch {
			case script == nil:
				unrefuted = append(unrefuted, s)
			case !s.isWithin(a.playable):
				tooLarge = append(tooLarge, s)
			case games < maxGames:
				if verdict := playAgainst(box, hers, rafts, nodes, script); verdict.Kind == Refuted {
					return verdict
				}
				unrefuted, games = append(unrefuted, s), games+1
			}
		}
	}

	differs := func(s situation, caveat string) Verdict {
		answer := map[bool]string{true: "yes", false: "no"}
		return Verdict{Kind: Different, Says: fmt.Sprintf("When %s, your rule says %s, and Raft's says %s. %s",
			box.spell(s), answer[hers.holds(s)], answer[rafts.holds(s)], caveat)}
	}
	switch {
	case len(tooLarge) > 0:
		return differs(tooLarge[0], "That looks dangerous, but the numbers are too large for our board. Try smaller ones in your rule.")
	case len(unrefuted) > 0:
		return differs(unrefuted[0], "We have not proved that this is safe.")
	case !provesSame(hers, rafts, box.formula(a.possible)):
		return Verdict{Kind: Unjudged, Says: "This rule's arithmetic is more than we can check. It agrees with Raft's on all numbers that we tried, " +
			"but that is no proof. Write it with fewer products and quotients."}
	}
	return Verdict{Kind: Rafts, Says: "It decides as Raft does, however large the numbers. " + box.Reason}
}

// compare puts the situation first that is easier to learn from.
func (a attacker) compare(s, t situation) int {
	return cmp.Or(cmp.Compare(a.size(s), a.size(t)), slices.Compare(s[:], t[:]))
}

func (s situation) isWithin(limits situation) bool {
	return s[0] <= limits[0] && s[1] <= limits[1] && s[2] <= limits[2] && s[3] <= limits[3]
}

// formula parses a rule of our own.
func (box RuleBox) formula(text string) *formula {
	f, mistake := parseRule(box, text)
	if mistake != "" {
		panic(mistake)
	}
	return f
}

func (box RuleBox) spell(s situation) string {
	var values []string
	for i, name := range box.Names {
		values = append(values, fmt.Sprintf("%s is %d", name.Name, s[i]))
	}
	return listed(values)
}

// fillIn returns a rule with the values in the place of the names.
func (box RuleBox) fillIn(rule string, s situation) string {
	for i, name := range box.Names {
		rule = strings.ReplaceAll(rule, name.Name, fmt.Sprint(s[i]))
	}
	return rule
}
