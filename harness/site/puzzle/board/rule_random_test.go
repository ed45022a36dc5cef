//go:build board && !js

package main

import (
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"
)

func oneOf[T any](random *rand.Rand, choices ...T) T { return choices[random.IntN(len(choices))] }

// randomRule returns a rule that is mostly close to Raft's, because those are the hard ones.
func randomRule(random *rand.Rand, box RuleBox) string {
	comparison := func() string {
		operators := []string{"==", "!=", "<", "<=", ">", ">="}
		i := random.IntN(4)
		partner := box.Names[i^map[string]int{"vote-rule": 2, "commit-rule": 1}[box.Name]].Name
		other := oneOf(random, partner, partner, partner, box.Names[(i+1+random.IntN(3))%4].Name, fmt.Sprint(random.IntN(8)))
		if other[0] > '9' {
			other += oneOf(random, "", "", " + 1", " - 1", " + 2", " - 3", "/2", "/2 + 1", "*2")
		}
		return box.Names[i].Name + " " + oneOf(random, operators...) + " " + other
	}
	join := func() string { return oneOf(random, " && ", " || ") }
	switch random.IntN(5) {
	case 0:
		return comparison() + join() + comparison()
	case 1: // one comparison of Raft's rule is replaced
		rafts := box.formula(box.Rafts)
		comparisons := slices.DeleteFunc(rafts.parts(), func(f *formula) bool { return precedence[f.op] != comparing })
		return strings.Replace(box.Rafts, oneOf(random, comparisons...).text, comparison(), 1)
	case 2:
		return "(" + box.Rafts + ")" + join() + comparison()
	}
	return "(" + box.Rafts + ")" + join() + "(" + comparison() + join() + comparison() + ")"
}

// playReigns lets random nodes campaign, take requests, and reach some of the others. It knows nothing about
// the rule, and shares no script with the attackers. It reports whether somebody is hurt, or a majority is stuck.
func playReigns(g *game, seed uint64) bool {
	random := rand.New(rand.NewPCG(seed, 2))
	half := len(g.machines) / 2
	isolate := func(m *machine, others int) []*machine { // leaves m with that many others, often those with short logs
		group := slices.DeleteFunc(slices.Clone(g.machines), func(o *machine) bool { return o == m })
		random.Shuffle(len(group), func(i, j int) { group[i], group[j] = group[j], group[i] })
		if random.IntN(2) == 0 {
			slices.SortStableFunc(group, func(a, b *machine) int { return a.log.Last().Index - b.log.Last().Index })
		}
		group = append(group[:others], m)
		for _, o := range g.machines {
			o.isCut = !slices.Contains(group, o)
		}
		g.settle()
		return group
	}
	var m *machine
	chooseAnother := func() {
		m = oneOf(random, slices.DeleteFunc(slices.Clone(g.machines), func(o *machine) bool { return o == m })...)
	}
	for reign := range 1 + random.IntN(5) {
		chooseAnother()
		g.play("kill " + m.name)
		g.play("start " + m.name)
		group := isolate(m, half)
		g.campaign(m, g.latestTerm()+oneOf(random, 1, 1, 1, 2))
		for _, act := range oneOf(random, "b", "b", "b", "s", "s", "oo", "bs", "bis", "osibs", "ooob", "is") {
			switch {
			case !m.leads():
			case act == 'b':
				g.book(fmt.Sprint("Client", reign), m)
			case act == 'o':
				g.order(1, m)
			case act == 'i':
				group = isolate(m, random.IntN(len(g.machines)))
			case act == 's':
				g.send(m, group...)
			}
		}
	}

	chooseAnother()
	majority := isolate(m, half)
	slices.Reverse(majority) // m tries first
	all := func(*call) bool { return true }
	for _, m := range majority {
		g.exchange(all)
		if !slices.ContainsFunc(majority, (*machine).leads) {
			g.campaign(m, g.latestTerm()+1)
		}
	}
	g.exchange(all)
	if i := slices.IndexFunc(majority, (*machine).leads); i >= 0 {
		g.ask("Dave", "put meal soup", majority[i])
		g.settle()
		g.exchange(all)
	}
	return len(g.harms) > 0 || g.heard["Dave"] != answers[OK]
}

// findLoss returns the first random game that a rule loses, or "".
func findLoss(box RuleBox, rule string, games uint64) (lost string) {
	hers := box.formula(rule)
	for seed := uint64(0); seed < games && lost == ""; seed++ {
		nodes := []int{3, 3, 3, 5, 5, 4, 7, 2}[seed%8]
		playAgainst(box, hers, hers, nodes, func(g *game) {
			if playReigns(g, seed) {
				lost = fmt.Sprintf("game %d, on %d nodes, with the harms %q", seed, nodes, g.harms)
			}
		})
	}
	return lost
}

func TestWhateverRandomGamesRefuteTheBoxRefutes(t *testing.T) {
	rules, games := 300, uint64(100) // for each box, and for each rule that it does not refute
	if os.Getenv("FULL") == "1" {
		rules, games = 600, 2000
	}
	for _, box := range RuleBoxes {
		random, kinds, seen := rand.New(rand.NewPCG(1, 3)), map[string]int{}, map[string]bool{}
		for len(seen) < rules {
			rule := randomRule(random, box)
			if seen[rule] {
				continue
			}
			seen[rule] = true
			v := judge(box, rule)
			kinds[v.Kind]++
			checkGame(t, box, rule, v)
			if isProved := provesSame(box.formula(rule), box.formula(box.Rafts), box.formula(attackers[box.Name].possible)); isProved != (v.Kind == Rafts) {
				t.Errorf("%s: the verdict is %q, but provesSame returns %v", rule, v.Kind, isProved)
			}
			if v.Kind != Rafts && v.Kind != Different {
				continue
			}
			if lost := findLoss(box, rule, games); lost != "" {
				t.Errorf("%s: the verdict is %q, but it loses %s", rule, v.Kind, lost)
			}
		}
		if t.Log(box.Name, kinds); kinds[Refuted] < 100 || kinds[Rafts] < 10 || kinds[Unjudged] > 0 {
			t.Errorf("%s: the generated rules are not a fair mix: %v", box.Name, kinds)
		}
	}
}

// Trials refute a wrong rule before the prover sees it, so only this test would notice a prover that says yes too often.
func TestWhatIsProvedOfProductsAndQuotientsHolds(t *testing.T) {
	box, random, proved := RuleBoxes[1], rand.New(rand.NewPCG(1, 4)), 0
	a := attackers[box.Name]
	situations := a.smallSituations()
	name := func() string { return box.Names[random.IntN(4)].Name }
	factor := func() string {
		return oneOf(random, name(), name(), "2", "("+name()+oneOf(random, "-", "+")+oneOf(random, name(), "1")+")")
	}
	side := func() string {
		return factor() + oneOf(random, "*", "*", "/") + name() + oneOf(random, "", "+1", "-"+name())
	}
	for range 1000 {
		claim := box.formula(side() + oneOf(random, "<", "<=", "!=") + side())
		if !provesSame(claim, box.formula("true"), box.formula(a.possible)) {
			continue
		}
		proved++
		if i := slices.IndexFunc(situations, func(s situation) bool { return !claim.holds(s) }); i >= 0 {
			t.Errorf("%s is proved, but false when %s", claim.text, box.spell(situations[i]))
		}
	}
	if t.Log(proved, "claims are proved"); proved < 20 {
		t.Error("that is too few to tell")
	}
}

func TestRandomGamesRefuteTheWellKnownRules(t *testing.T) {
	for _, box := range RuleBoxes {
		for _, rule := range box.Wrong {
			lost := findLoss(box, rule, 2000)
			if t.Log(rule, "loses", lost); lost == "" {
				t.Errorf("%s survives", rule)
			}
		}
	}
}

// A box compares with its own text of Raft's rule, so that text must be what the small store does.
func TestTheAnswersDecideAsTheStageDoes(t *testing.T) {
	for _, box := range RuleBoxes {
		rafts := box.formula(box.Rafts)
		for seed := range uint64(100) {
			var runs []string
			for _, name := range []string{box.Name, ""} {
				playAgainst(box, rafts, rafts, 3+int(seed%3), func(g *game) {
					planted = name
					playReigns(g, seed)
					runs = append(runs, told(View{Narrative: g.narrative}))
				})
			}
			if runs[0] != runs[1] {
				t.Fatalf("%s, game %d: with the answer\n%s\nwith the stage's rule\n%s", box.Name, seed, runs[0], runs[1])
			}
		}
	}
}
