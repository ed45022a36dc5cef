//go:build board

package main

import "slices"

// No number of trials finds the flaw in "... || a+b == 1000 && a-b == 400", so a ✓ needs a proof. The prover goes
// through the ways in which a condition could hold. Each is a set of inequalities, which it shows to have no solution.
// Wherever it meets a limit, it assumes that there is one.

const (
	maxSteps        = 60_000 // of a whole proof, so that a verdict takes well under a second
	maxInequalities = 100
	maxCoefficient  = 1 << 30 // so a sum of two products cannot overflow
)

// linear is a constant, and then a coefficient for each unknown: the four names, and the quotients and products met so far.
// As an inequality, it says that the sum is at least 0.
type linear [16]int

// system is what a case assumes.
type system struct {
	inequalities []linear
	unknowns     int
	steps        *int // counts the cases and the inequalities of the whole proof
}

// goal is a condition, and the value that it should have.
type goal struct {
	*formula
	want bool
}

// provesSame reports whether two rules certainly agree wherever the condition possible holds.
func provesSame(one, other, possible *formula) bool {
	goals := []goal{{possible, true}, {&formula{op: "!=", left: other, right: one}, true}}
	return !system{unknowns: len(situation{}), steps: new(0)}.mayMeet(goals)
}

// mayMeet returns false only if no whole numbers meet both the goals and s.
func (s system) mayMeet(goals []goal) bool {
	if *s.steps++; *s.steps > maxSteps || len(goals) == 0 {
		return true
	}
	g, rest := goals[0], goals[1:]
	try := func(first ...goal) bool { return s.mayMeet(slices.Concat(first, rest)) }
	switch {
	case g.op == "constant":
		return g.holds(situation{}) == g.want && try()
	case g.op == "!":
		return try(goal{g.right, !g.want})
	case g.op == "&&" && g.want, g.op == "||" && !g.want:
		return try(goal{g.left, g.want}, goal{g.right, g.want})
	case g.op == "&&", g.op == "||":
		return try(goal{g.left, g.want}) || try(goal{g.left, !g.want}, goal{g.right, g.want})
	case g.left.isCondition:
		areEqual := g.want == (g.op == "==")
		return try(goal{g.left, true}, goal{g.right, areEqual}) || try(goal{g.left, false}, goal{g.right, !areEqual})
	}

	difference := s.linear(&formula{op: "-", left: g.left, right: g.right})
	if s.unknowns >= len(linear{}) {
		return true
	}
	assume := func(more ...linear) bool { return s.with(more...).mayBeSolved() && s.with(more...).mayMeet(rest) }
	allows := func(sign float64) bool {
		comparison := formula{op: g.op, left: &formula{op: "constant", constant: sign}, right: &formula{op: "constant"}}
		return comparison.holds(situation{}) == g.want
	}
	switch below, equal, above := allows(-1), allows(0), allows(1); {
	case equal && below:
		return assume(difference.atMost(0))
	case equal && above:
		return assume(difference.atLeast(0))
	case equal:
		return assume(difference.atMost(0), difference.atLeast(0))
	default:
		return below && assume(difference.atMost(-1)) || above && assume(difference.atLeast(1))
	}
}

func (s system) with(more ...linear) system {
	s.inequalities = slices.Concat(s.inequalities, more)
	return s
}

// linear returns a number as a sum of unknowns. It adds to s those that it needs, and what it knows about them.
func (s *system) linear(f *formula) (sum linear) {
	switch f.op {
	case "constant":
		return linear{int(f.constant)}
	case "name":
		sum[1+f.name] = 1
		return sum
	}
	x, y := s.linear(f.left), s.linear(f.right)
	switch {
	case f.op == "+":
		sum = combine(1, x, 1, y)
	case f.op == "-":
		sum = combine(1, x, -1, y)
	case f.op == "*" && x.isConstant():
		sum = combine(x[0], y, 0, y)
	case f.op == "*" && y.isConstant():
		sum = combine(y[0], x, 0, x)
	case f.op == "/" && y.isConstant() && y[0] > 0 && !s.with(x.atMost(-1)).mayBeSolved():
		sum = s.newUnknown()
		remainder := combine(1, x, -y[0], sum)
		*s = s.with(remainder.atLeast(0), remainder.atMost(y[0]-1))
	default:
		return s.newUnknown()
	}
	if sum.isTooLarge() {
		return s.newUnknown()
	}
	return sum
}

// newUnknown counts on when the places run out, so that mayMeet gives up.
func (s *system) newUnknown() (unknown linear) {
	if s.unknowns++; s.unknowns < len(unknown) {
		unknown[s.unknowns] = 1
	}
	return unknown
}

// mayBeSolved removes one unknown after another, by adding each of its lower bounds to each of its upper bounds
// (Fourier–Motzkin elimination). It returns false if that leaves a contradiction.
func (s system) mayBeSolved() bool {
	all := s.inequalities
	for i := 1; i <= s.unknowns && i < len(linear{}); i++ {
		if *s.steps > maxSteps {
			return true
		}
		var left []linear
		keep := func(l linear) {
			*s.steps++
			if l = l.tightened(); len(left) < maxInequalities && !l.isTooLarge() && !slices.Contains(left, l) {
				left = append(left, l)
			}
		}
		for _, lower := range all {
			if lower[i] == 0 {
				keep(lower)
			}
			for _, upper := range all {
				if lower[i] > 0 && upper[i] < 0 {
					keep(combine(-upper[i], lower, lower[i], upper))
				}
			}
		}
		all = left
	}
	return !slices.ContainsFunc(all, func(l linear) bool { return l.isConstant() && l[0] < 0 })
}

// combine returns a*x + b*y.
func combine(a int, x linear, b int, y linear) (sum linear) {
	for i := range sum {
		sum[i] = a*x[i] + b*y[i]
	}
	return sum
}

func (l linear) atLeast(n int) linear { return combine(1, l, -1, linear{n}) }
func (l linear) atMost(n int) linear  { return combine(-1, l, 1, linear{n}) }
func (l linear) isConstant() bool     { return l == linear{l[0]} }

func (l linear) isTooLarge() bool {
	return slices.Max(l[:]) > maxCoefficient || slices.Min(l[:]) < -maxCoefficient
}

// tightened uses that the unknowns are whole numbers: 2x - 1 ≥ 0 becomes x - 1 ≥ 0.
func (l linear) tightened() linear {
	divisor := 0
	for _, n := range l[1:] { // Euclid's greatest common divisor
		for n = max(n, -n); n > 0; {
			divisor, n = n, divisor%n
		}
	}
	if divisor <= 1 {
		return l
	}
	l[0] -= (l[0]%divisor + divisor) % divisor
	for i := range l {
		l[i] /= divisor
	}
	return l
}
