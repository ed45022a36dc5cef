//go:build board

package main

import "math"

// situation holds the values of a box's four names.
type situation [4]int

// formula is a rule, or a part of one.
type formula struct {
	op          string // an operator, "name" or "constant"
	left, right *formula
	constant    float64
	name        int // its place in a situation

	text        string // as the reader typed it
	isCondition bool   // otherwise it is a number
}

// holds reports whether a condition is true.
func (f *formula) holds(s situation) bool { return f.value(s) == 1 }

// value returns a whole number, or 1 for true and 0 for false. After a division by zero it returns NaN, and after
// a number that is too large to be exact, an infinity.
func (f *formula) value(s situation) float64 {
	switch f.op {
	case "constant":
		return f.constant
	case "name":
		return float64(s[f.name])
	case "!":
		return 1 - f.right.value(s)
	}
	x := f.left.value(s)
	if !isNumber(x) || f.op == "&&" && x == 0 || f.op == "||" && x == 1 {
		return x
	}
	y := f.right.value(s)
	if !isNumber(y) {
		return y
	}
	if f.op == "/" && y == 0 {
		return math.NaN()
	}
	switch f.op {
	case "+":
		return exact(x + y)
	case "-":
		return exact(x - y)
	case "*":
		return exact(x * y)
	case "/":
		return math.Trunc(x / y)
	case "==":
		return truth(x == y)
	case "!=":
		return truth(x != y)
	case "<":
		return truth(x < y)
	case "<=":
		return truth(x <= y)
	case ">":
		return truth(x > y)
	case ">=":
		return truth(x >= y)
	}
	return y // && and ||, whose left side has not decided
}

func isNumber(x float64) bool { return !math.IsNaN(x) && !math.IsInf(x, 0) }

func exact(x float64) float64 {
	if math.Abs(x) >= 1<<53 {
		return math.Inf(1)
	}
	return x
}

func truth(b bool) float64 {
	if b {
		return 1
	}
	return 0
}

// parts returns f and all formulas within it.
func (f *formula) parts() []*formula {
	if f == nil {
		return nil
	}
	return append(append(f.left.parts(), f), f.right.parts()...)
}
