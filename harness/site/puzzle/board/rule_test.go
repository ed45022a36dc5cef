//go:build board && !js

package main

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// shorthand lets the tables write R and C for Raft's two rules.
var shorthand = strings.NewReplacer("R", "("+RuleBoxes[0].Rafts+")", "C", "("+RuleBoxes[1].Rafts+")")

// verdictOn judges a rule in the box whose names it uses.
func verdictOn(t *testing.T, rule string) Verdict {
	t.Helper()
	box, rule := RuleBoxes[0], shorthand.Replace(rule)
	if slices.ContainsFunc(RuleBoxes[1].Names[:], func(n RuleName) bool { return strings.Contains(rule, n.Name) }) {
		box = RuleBoxes[1]
	}
	v := judge(box, rule)
	checkGame(t, box, rule, v)
	return v
}

// checkGame demands that a refutation is short, and stops at a decision that is the rule's and not Raft's.
func checkGame(t *testing.T, box RuleBox, rule string, v Verdict) {
	t.Helper()
	if v.Kind != Refuted {
		return
	}
	hers := box.formula(rule)
	rafts := box.formula(box.Rafts)
	d := v.Game[v.Guilty].Decision
	if d.IsYes != hers.holds(d.Values) || d.IsYes == rafts.holds(d.Values) {
		t.Errorf("%s: the decision %+v is not guilty", rule, d)
	}
	if moves := len(v.Game) - 1; moves > 8 || v.Hint == "" {
		t.Errorf("%s: the game has %d moves, and the hint %q", rule, moves, v.Hint)
	}
}

func TestWrongRulesAreRefuted(t *testing.T) {
	const twice, refuse, waits, later = "both hear “ok”", "refuse each other", "waits for ever", "later that Alice has it"
	for rule, says := range map[string]string{
		"true":                        twice,
		"false":                       refuse,
		"theirLength > myLength":      refuse,
		"theirLength >= myLength":     twice,
		"theirLength == myLength":     refuse,
		"theirLastTerm > myLastTerm":  refuse,
		"theirLastTerm >= myLastTerm": twice,

		"theirLastTerm >= myLastTerm && theirLength >= myLength":                                               refuse,
		"theirLastTerm >= myLastTerm || theirLength >= myLength":                                               twice,
		"theirLastTerm > myLastTerm || theirLength >= myLength":                                                twice,
		"theirLastTerm == myLastTerm && theirLength >= myLength":                                               refuse,
		"theirLastTerm > myLastTerm || theirLastTerm == myLastTerm && theirLength > myLength || myLength == 0": refuse,
		"theirLength > myLength || theirLength == myLength && theirLastTerm >= myLastTerm":                     twice,
		"2*theirLastTerm + theirLength >= 2*myLastTerm + myLength":                                             twice,
		"10*theirLastTerm + theirLength >= 10*myLastTerm + myLength":                                           twice,
		"100*theirLastTerm + theirLength >= 100*myLastTerm + myLength":                                         twice,
		"1000*theirLastTerm + theirLength >= 1000*myLastTerm + myLength":                                       twice,
		"theirLastTerm * theirLength >= myLastTerm * myLength":                                                 twice,

		"R || theirLength > myLength + 1":                                    twice,
		"R || theirLength > myLength + 40":                                   twice,
		"R || theirLength*theirLength == 1369":                               twice,
		"R || (myLength - 17) * (myLength - 23) < 0":                         twice,
		"R && theirLastTerm - myLastTerm < 20":                               refuse,
		"R || theirLastTerm == myLastTerm && 100*theirLength >= 99*myLength": twice,
		"R || myLength == 777":                                               twice,
		"R || myLastTerm > theirLastTerm + 100":                              twice,
		"R && theirLength - myLength < 1000":                                 refuse,
		"R && myLength != 33":                                                refuse,

		"R || theirLastTerm == 9 && theirLength == 17 && myLastTerm == 11 && myLength == 23": twice,

		"copies >= 1":              twice,
		"entryTerm == currentTerm": twice,
		"copies == nodes":          waits,
		"copies > nodes/2":         later,

		"copies >= 2 && entryTerm == currentTerm":          twice,
		"copies >= nodes/2 && entryTerm == currentTerm":    twice,
		"copies >= nodes - 1 && entryTerm == currentTerm":  waits,
		"copies > nodes/2 + 1 && entryTerm == currentTerm": waits,
		"copies > nodes/2 && entryTerm < currentTerm":      waits,
		"copies > nodes/2 && entryTerm >= currentTerm - 2": later,

		"C || copies >= 3":                                     later,
		"C || copies >= 10":                                    later,
		"C || 10*copies > 9*nodes":                             later,
		"C || entryTerm < currentTerm":                         later,
		"C || copies > nodes/2 && currentTerm > entryTerm + 9": later,
		"C && copies >= 2":                                     waits, // on a single node
		"C && currentTerm != 40":                               waits,
	} {
		if v := verdictOn(t, rule); v.Kind != Refuted || !strings.Contains(v.Says, says) {
			t.Errorf("%s: %s: %s", rule, v.Kind, v.Says)
		}
	}
}

func TestRaftsRuleIsRecognisedHoweverItIsWritten(t *testing.T) {
	for _, rule := range []string{
		"R", "C", "!!R", "R == true", "R || myLength == 0", "R && theirLength >= 0",
		"theirLastTerm > myLastTerm or theirLastTerm == myLastTerm AND theirLength ≥ myLength",
		"not (myLastTerm > theirLastTerm or myLastTerm === theirLastTerm and myLength > theirLength)",
		"not theirLastTerm < myLastTerm and (theirLastTerm ≠ myLastTerm or myLength ≤ theirLength)",
		"theirLastTerm >= myLastTerm + 1 || theirLastTerm - myLastTerm == 0 && -theirLength <= -myLength",
		"R || theirLastTerm > myLastTerm + 5 || theirLength >= 2*myLength && theirLastTerm >= myLastTerm",
		"theirLastTerm*(theirLength + myLength + 1) + theirLength >= myLastTerm*(theirLength + myLength + 1) + myLength",
		"theirLastTerm >= myLastTerm && (theirLastTerm - myLastTerm)*myLength + theirLength >= myLength",
		"theirLastTerm > myLastTerm || theirLastTerm == myLastTerm && (myLength == 0 || theirLength/myLength >= 1)",
		"nodes/copies < 2 && entryTerm/currentTerm == 1",
		"copies >= (nodes + 2)/2 && currentTerm - entryTerm < 1",
		"copies > (nodes - 1)/2 + 1 - (nodes - nodes/2*2) && entryTerm == currentTerm",
		"2*copies > nodes && entryTerm >= currentTerm",
		"copies >= nodes/2 + 1 && currentTerm == entryTerm",
		"\tcopies > nodes - copies\u00a0&& !(entryTerm < currentTerm) ",
	} {
		if v := verdictOn(t, rule); v.Kind != Rafts {
			t.Errorf("%s: %s: %s", rule, v.Kind, v.Says)
		}
	}
}

func TestOtherRulesAreOnlyDifferent(t *testing.T) {
	const safe, large = "have not proved", "too large"
	for rule, says := range map[string]string{
		"C || copies == nodes":                                                 safe,
		"copies > nodes/2 && entryTerm >= currentTerm - 1":                     safe,
		"2*copies >= nodes && entryTerm == currentTerm":                        safe, // the other half cannot elect anybody
		"copies == nodes/2 + 1 && entryTerm == currentTerm":                    safe,
		"copies == (nodes+1)/2 && entryTerm == currentTerm":                    safe,
		"C || copies >= 50":                                                    large,
		"R || myLength == 7777":                                                "myLength is 7777, your rule says yes, and Raft's says no",
		"R || 3*myLength == 23331":                                             large,
		"R && theirLength < 999999999 * 1000":                                  large,
		"10000*theirLastTerm+theirLength >= 10000*myLastTerm+myLength":         large,
		"999999999*theirLastTerm+theirLength >= 999999999*myLastTerm+myLength": large,
	} {
		if v := verdictOn(t, rule); v.Kind != Different || !strings.Contains(v.Says, says) {
			t.Errorf("%s: %s: %s", rule, v.Kind, v.Says)
		}
	}
}

func TestAFlawThatNoTrialFindsGetsNoMark(t *testing.T) {
	for _, rule := range []string{
		"R || myLastTerm + myLength == 1000 && myLastTerm - myLength == 400",
		"R || theirLength * myLength == 10403 && theirLength > 1 && myLength > 1",
		"R || myLength > 999999999 * 2000000",
		"C || copies + nodes == 1000 && nodes - copies == 400",
	} {
		if v := verdictOn(t, rule); v.Kind == Rafts {
			t.Errorf("%s: %s", rule, v.Says)
		}
	}
}

// A proof covers the situations that are possible, and the trials those that fit.
func TestThePossibleSituationsAreThoseThatFit(t *testing.T) {
	for _, box := range RuleBoxes {
		a := attackers[box.Name]
		for i := range 4 * 4 * 4 * 4 {
			if s := (situation{i % 4, i / 4 % 4, i / 16 % 4, i / 64}); box.formula(a.possible).holds(s) != (a.fit(s) == s) {
				t.Errorf("%s: %v", box.Name, s)
			}
		}
	}
}

func TestATypingMistakeIsNamed(t *testing.T) {
	for rule, says := range map[string]string{
		" ":                             "The box is empty",
		"TheirLength >= myLength":       "no name “TheirLength”. Write “theirLength”",
		"their_length >= myLength":      "Write “theirLength”",
		"copies >= quorum":              "no name “quorum”. The names are copies, nodes, entryTerm and currentTerm",
		"myLength > inf":                "no name “inf”",
		"true & true":                   "no “&”. Write “&&”",
		"theirLength = myLength":        "Write “==”",
		"theirLength => myLength":       "Write “>=”",
		"copies > nodes//2":             "no “//”. Write “/”",
		"copies > nodes%2":              "no “%”",
		"copies > 0.5*nodes":            "“0.5” is not a whole number",
		"copies > 1,000,000":            "“1,000,000” with nothing but digits",
		"copies > 1e6":                  "“1e6” with nothing but digits",
		"copies -- 1 > 1":               "no “--”",
		"copies =! nodes":               "Write “!=”",
		"copies > 1/2*nodes":            "“1/2” is 0",
		"copies > 12345678901234567890": "too large",
		"copies > 2nodes":               "missing between “2” and “nodes”",
		"copies > = 2":                  "no “=”",
		"copies > > 2":                  "missing before “> 2”",
		"copies > 1 and":                "missing after the last “and”",
		"(copies > 1":                   "never closed",
		"copies > 1)":                   "closes no bracket",
		"()":                            "missing before “)”",
		"1":                             "“1” is a number",
		"theirLength && myLength > 1":   "“theirLength” is a number",
		"!myLength":                     "“myLength” is a number",
		"(copies > 1) + 1 > 1":          "“copies > 1” is true or false",
		"copies == true":                "“true” is true or false",
		"1 <= copies <= nodes":          "chain of comparisons",
		"myLength >= myLength":          "with itself",
		"if copies > 1":                 "Leave out “if”",
		"theirLength/myLength >= 1":     "divides by zero when",
		"R && 1/(myLength - 500) < 2":   "myLength is 500",
		"copies * 999999999 * 999999999 + 1 > nodes": "numbers get too large",
		"copies > 1/0":                      "divides by zero",
		strings.Repeat("(", 100_000):        "The limit is 300 characters",
		strings.Repeat("(", LongestRule):    "missing after",
		`<img src=x onerror="alert(true)">`: "no name “img”",
	} {
		if v := verdictOn(t, rule); v.Kind != Unjudged || !strings.Contains(v.Says, says) {
			t.Errorf("%.50s: %s: %s", rule, v.Kind, v.Says)
		}
	}
}

func TestTheLongerLogIsStrictlyLonger(t *testing.T) {
	v := verdictOn(t, "theirLength >= myLength")
	if d := v.Game[v.Guilty].Decision; d.Node != "n2" || d.Values != [4]int{1, 2, 2, 1} || d.FilledIn != "2 >= 1" {
		t.Errorf("the guilty decision is %+v", d)
	}
}

func TestAStuckClusterFailsEachElectionInView(t *testing.T) {
	v := verdictOn(t, "theirLastTerm >= myLastTerm && theirLength >= myLength")
	var refusals []string
	for _, scene := range v.Game[:v.Guilty+1] {
		if d := scene.Decision; d != nil {
			refusals = append(refusals, fmt.Sprint(d.Node, ": ", d.FilledIn, " is ", d.IsYes))
		}
	}
	if !slices.Equal(refusals, []string{"n2: 1 >= 2 && 2 >= 1 is false", "n3: 2 >= 1 && 1 >= 2 is false"}) {
		t.Errorf("the refusals are %q", refusals)
	}
}
