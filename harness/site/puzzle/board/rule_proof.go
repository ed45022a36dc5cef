//go:build board

package main

import "slices"

// No number of trials finds the flaw in "... || a+b == 1000 && a-b == 400", so a ✓ needs a proof. The prover goes
// through the ways in which a condition could hold. Each is a set of inequalities, which it shows to have no solution.
// Wherever it meets a limit, it assumes that there is one.

const (
	maxSteps        = 60_000 // of a whole proof, so that a verdict takes well under a second
	maxInequalities = 100
	maxCoefficient  = 1e9 // so a sum of a few products cannot overflow
)

// nameCount is how many of the unknowns are a box's names. They come first.
const nameCount = len(situation{})

// linear is a constant, and then a coefficient for each unknown: the four names, and the quotients and products
// met so far. As an inequality, it says that the sum is at least 0.
type linear [16]int

// system is what a case assumes.
type system struct {
	inequalities []linear
	unknowns     int
	factors      [len(linear{})][2]int // of each unknown that is a product
	hasGivenUp   bool                  // on a number that it cannot express
	steps        *int                  // counts the cases and the inequalities of the whole proof
}

// goal is a condition, and the value that it should have.
type goal struct {
	*formula
	want bool
}

// provesSame reports whether two rules certainly agree wherever no name is negative and the condition possible holds.
func provesSame(one, other, possible *formula) bool {
	s := system{unknowns: nameCount, steps: new(0)}
	for name := 1; name <= nameCount; name++ {
		s = s.with(unknown(name))
	}
	return !s.mayMeet([]goal{{possible, true}, {&formula{op: "!=", left: other, right: one}, true}})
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
	if s.hasGivenUp {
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
		return unknown(1 + f.name)
	}
	x, y := s.linear(f.left), s.linear(f.right)
	isAtLeast := func(l linear, n int) bool { return !s.with(l.atMost(n - 1)).mayBeSolved() }
	switch {
	case f.op == "+":
		sum = combine(1, x, 1, y)
	case f.op == "-":
		sum = combine(1, x, -1, y)
	case f.op == "*" && y.hasOnlyNames():
		sum = s.times(x, y)
	case f.op == "*" && x.hasOnlyNames():
		sum = s.times(y, x)
	case f.op == "/" && y.hasOnlyNames() && isAtLeast(x, 0) && isAtLeast(y, 1):
		sum = s.newUnknown([2]int{})
		remainder := combine(1, x, -1, s.times(sum, y))
		*s = s.with(remainder.atLeast(0), combine(1, y, -1, remainder).atLeast(1))
	default:
		s.hasGivenUp = true
	}
	s.hasGivenUp = s.hasGivenUp || sum.isTooLarge()
	return sum
}

// times multiplies out x and y, which has only names. Each product of two unknowns is one more unknown.
func (s *system) times(x, y linear) (sum linear) {
	for i, a := range x {
		for j, b := range y[:1+nameCount] {
			switch {
			case a*b == 0:
			case i == 0 || j == 0: // one of the two is a constant
				sum[i+j] += a * b
			default:
				sum = combine(1, sum, a*b, s.product(i, j))
			}
		}
	}
	return sum
}

func (s *system) product(i, j int) linear {
	factors := [2]int{min(i, j), max(i, j)}
	if known := slices.Index(s.factors[:], factors); known >= 0 {
		return unknown(known)
	}
	return s.newUnknown(factors)
}

func (s *system) newUnknown(factors [2]int) linear {
	if s.unknowns+1 == len(linear{}) {
		s.hasGivenUp = true
		return linear{}
	}
	s.unknowns++
	s.factors[s.unknowns] = factors
	return unknown(s.unknowns)
}

// multiples returns what is known about the products. No name is negative, so an inequality times a name still holds.
func (s system) multiples() (more []linear) {
	for _, l := range s.inequalities {
		for name := 1; name <= nameCount; name++ {
			trial := s
			if multiple := trial.times(l, unknown(name)); trial.unknowns == s.unknowns && !trial.hasGivenUp {
				more = append(more, multiple)
			}
		}
	}
	return more
}

// mayBeSolved removes one unknown after another, by adding each of its lower bounds to each of its upper bounds
// (Fourier–Motzkin elimination). It returns false if that leaves a contradiction.
func (s system) mayBeSolved() bool {
	all := slices.Concat(s.inequalities, s.multiples())
	for _, i := range s.order() {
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

// order returns the unknowns as they are best removed. Products have few bounds, so they come first. Quotients come
// last, because most contradictions need them to be whole numbers.
func (s system) order() []int {
	var products, others []int
	for i := 1; i <= s.unknowns; i++ {
		if s.factors[i] != [2]int{} {
			products = append(products, i)
		} else {
			others = append(others, i)
		}
	}
	return append(products, others...)
}

// unknown returns the sum that has only the unknown at place i.
func unknown(i int) (sum linear) {
	sum[i] = 1
	return sum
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

func (l linear) hasOnlyNames() bool {
	return !slices.ContainsFunc(l[1+nameCount:], func(n int) bool { return n != 0 })
}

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
