// Package pairwise chooses test cases that cover every pair of values, and counts the pairs that a run has
// reached.
//
// Most bugs need only two ordinary things at once, such as a list and a lock. A Table names the dimensions of a
// test. Cover chooses cases with every pair of their values, and another seed chooses other cases. That is known as
// all-pairs testing.
package pairwise

import (
	"fmt"
	"math/rand/v2"
	"slices"

	"golang.org/x/sync/errgroup"

	"zeyrho/harness/util/slicesx"
)

// Dimension is one of the things that vary in a case of type C.
type Dimension[C any] struct {
	name   string
	values []string
	set    func(c *C, value int)
	get    func(c *C) int // -1 if the case has none of the values
}

// Over returns the dimension in which a field of a case takes these values. To have every triple of three things
// covered, make one dimension of two of them.
func Over[C any, V comparable](name string, field func(*C) *V, values ...V) Dimension[C] {
	return Dimension[C]{
		name:   name,
		values: slicesx.Map(values, func(v V) string { return fmt.Sprint(v) }),
		set:    func(c *C, value int) { *field(c) = values[value] },
		get:    func(c *C) int { return slices.Index(values, *field(c)) },
	}
}

// Table is the cases of a test. It has at least two dimensions. Its methods go through the whole product, so
// that should stay below a million.
type Table[C any] struct {
	Dimensions []Dimension[C]
	IsPossible func(C) bool // nil means that every case is
}

// All returns every possible case.
func (t Table[C]) All() []C {
	return slicesx.Map(t.rows(), t.caseOf)
}

// Cover returns cases that have every possible pair.
func (t Table[C]) Cover(rng *rand.Rand) []C { return t.Complete(rng, nil) }

// Complete returns cases that have every possible pair which reached lacks.
func (t Table[C]) Complete(rng *rand.Rand, reached []C) (cases []C) {
	covered := t.pairsOf(reached)
	rows := t.rows()
	rng.Shuffle(len(rows), func(i, j int) { rows[i], rows[j] = rows[j], rows[i] })

	// The choice is greedy. A row only ever loses worth, so it is looked at again when its last worth is the best.
	most := len(t.Dimensions) * (len(t.Dimensions) - 1) / 2
	byWorth := make([][]row, most+1)
	byWorth[most] = rows
	for best := most; best > 0; best-- {
		for _, r := range byWorth[best] {
			if worth := covered.countNew(r); worth < best {
				byWorth[worth] = append(byWorth[worth], r)
				continue
			}
			covered.add(r)
			cases = append(cases, t.caseOf(r))
		}
	}
	return cases
}

// Count returns how many pairs are possible, and names those that no reached case has.
func (t Table[C]) Count(reached []C) (possible int, missed []string) {
	all, covered := t.pairsOf(nil), t.pairsOf(reached)
	for _, r := range t.rows() {
		all.add(r)
	}
	names := t.valueNames()
	for a := range all {
		for b, isPossible := range all[a] {
			if !isPossible {
				continue
			}
			possible++
			if !covered[a][b] {
				missed = append(missed, names[a]+" with "+names[b])
			}
		}
	}
	return possible, missed
}

// row is the values of a case. Those of all dimensions are numbered through, as in valueNames.
type row []int

func (t Table[C]) valueNames() (names []string) {
	for _, d := range t.Dimensions {
		for _, v := range d.values {
			names = append(names, d.name+" "+v)
		}
	}
	return names
}

// rows returns the rows of all possible cases.
func (t Table[C]) rows() []row {
	rows, first := []row{nil}, 0
	for _, d := range t.Dimensions {
		longer := make([]row, 0, len(rows)*len(d.values))
		for _, r := range rows {
			for value := range d.values {
				longer = append(longer, slices.Concat(r, row{first + value}))
			}
		}
		rows = longer
		first += len(d.values)
	}
	if t.IsPossible == nil {
		return rows
	}
	return slices.DeleteFunc(rows, func(r row) bool { return !t.IsPossible(t.caseOf(r)) })
}

func (t Table[C]) caseOf(r row) (c C) {
	first := 0
	for i, d := range t.Dimensions {
		d.set(&c, r[i]-first)
		first += len(d.values)
	}
	return c
}

// rowOf leaves out the dimensions in which c has none of the values.
func (t Table[C]) rowOf(c C) (r row) {
	first := 0
	for _, d := range t.Dimensions {
		if value := d.get(&c); value >= 0 {
			r = append(r, first+value)
		}
		first += len(d.values)
	}
	return r
}

// pairSet is indexed by the numbers of two values, the lower one first.
type pairSet [][]bool

func (t Table[C]) pairsOf(cases []C) pairSet {
	s := make(pairSet, len(t.valueNames()))
	for a := range s {
		s[a] = make([]bool, len(s))
	}
	for _, c := range cases {
		s.add(t.rowOf(c))
	}
	return s
}

func (s pairSet) add(r row) {
	for i, a := range r {
		for _, b := range r[i+1:] {
			s[a][b] = true
		}
	}
}

func (s pairSet) countNew(r row) (n int) {
	for i, a := range r {
		n += slicesx.Count(r[i+1:], func(b int) bool { return !s[a][b] })
	}
	return n
}

// SideBySide calls do for each case, at most limit at a time.
func SideBySide[T any](limit int, cases []T, do func(T)) {
	var all errgroup.Group
	all.SetLimit(limit)
	for _, c := range cases {
		all.Go(func() error {
			do(c)
			return nil
		})
	}
	all.Wait()
}
