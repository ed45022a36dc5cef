//go:build board

package main

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"sort"
)

// The search among large numbers.
const (
	effort       = 40_000  // a jump costs as much as its comparison has parts, so a long rule takes no longer
	largestValue = 1 << 50 // a float64 still tells it from its neighbours
)

// smallSituations returns every situation that can arise with values up to those of a.small.
func (a attacker) smallSituations() (all []situation) {
	var s situation
	for s[0] = range a.small[0] + 1 {
		for s[1] = range a.small[1] + 1 {
			for s[2] = range a.small[2] + 1 {
				for s[3] = range a.small[3] + 1 {
					if a.fit(s) == s {
						all = append(all, s)
					}
				}
			}
		}
	}
	return all
}

// largeSituations returns situations on both sides of the places where the rules' comparisons change their minds.
// Random numbers would never find the flaw in "... || myLength == 777". So each walk starts anywhere, and jumps
// to such a place for one comparison after another. The result is the same every time.
func (a attacker) largeSituations(rules ...*formula) (all []situation) {
	random := rand.New(rand.NewPCG(1, 1))
	edges := edgesOf(rules)
	starts := []situation{{3, 3, 3, 3}, {3, 3, 3, 3}, {40, 40, 40, 40}, a.playable, {1e6, 1e6, 1e6, 1e6}}
	for spent := 0; spent < effort; {
		var s situation
		limits := starts[random.IntN(len(starts))]
		for i := range s {
			s[i] = random.IntN(limits[i])
		}
		s = a.fit(s)
		all = append(all, s)
		for _, i := range random.Perm(len(edges))[:1+random.IntN(len(edges))] {
			e := edges[i]
			spent += e.size
			name := e.names[random.IntN(len(e.names))]
			turn, isFound := e.turningPoint(s, name)
			if !isFound {
				continue
			}
			var near []situation
			for _, offset := range random.Perm(3) {
				s[name] = max(0, turn+offset-1)
				near = append(near, a.fit(s))
			}
			all = append(all, near...)
			s = near[max(0, slices.IndexFunc(near, e.holds))] // a flaw tends to hide where many comparisons hold
		}
	}
	return all
}

// edge is a comparison, or else a factor or a divisor, which is compared with 0.
type edge struct {
	*formula
	names []int // those that it uses
	size  int   // how many parts it has
}

func edgesOf(rules []*formula) (edges []edge) {
	add := func(f *formula) {
		e := edge{formula: f, size: len(f.parts())}
		for _, part := range f.parts() {
			if part.op == "name" {
				e.names = append(e.names, part.name)
			}
		}
		if len(e.names) > 0 {
			edges = append(edges, e)
		}
	}
	for _, rule := range rules {
		for _, f := range rule.parts() {
			if precedence[f.op] == comparing {
				add(f)
			}
			if f.op == "*" || f.op == "/" {
				for _, operand := range slices.DeleteFunc([]*formula{f.left, f.right}, func(o *formula) bool { return o.op == "name" }) {
					add(&formula{op: "==", left: operand, right: &formula{op: "constant"}})
				}
			}
		}
	}
	return edges
}

// turningPoint returns a value of one name at which the two sides of e meet or cross, while the other names stay.
func (e edge) turningPoint(s situation, name int) (value int, isFound bool) {
	order := func(value int) int {
		s[name] = value
		return cmp.Compare(e.left.value(s), e.right.value(s))
	}
	atZero := order(0)
	for beyond := 4; beyond <= largestValue; beyond *= 4 {
		if order(beyond) != atZero {
			return sort.Search(beyond, func(value int) bool { return order(value) != atZero }), true
		}
	}
	return 0, false
}
