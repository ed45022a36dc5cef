// Package termname decides how the shell, the sandboxes, the trace and the pictures write a term.
//
// Nodes store and send a term with its leader, as in 2.n3, because an operator can promote two nodes
// to the same number. People see plain 2 unless that has happened.
package termname

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// Set holds the terms that a viewer has seen. The zero value is empty.
type Set struct {
	leaders map[string][]string // by a term's number; "2" → "n2", "n3"
}

// Of returns a set of the given terms.
func Of(terms ...string) (s Set) {
	for _, term := range terms {
		s.Add(term)
	}
	return s
}

// Add adds a term such as 2.n3, and reports whether it is the second with its number. It ignores a term that has no
// leader, such as 2 or 2.n0: that is an election in progress, not a promotion.
func (s *Set) Add(term string) (isSecond bool) {
	number, leader, _ := strings.Cut(term, ".")
	if leader == "" || leader == noLeader || slices.Contains(s.leaders[number], leader) {
		return false
	}
	if s.leaders == nil {
		s.leaders = map[string][]string{}
	}
	s.leaders[number] = append(s.leaders[number], leader)
	slices.SortFunc(s.leaders[number], byValue)
	return len(s.leaders[number]) == 2
}

const noLeader = "n0"

// byValue orders n2 before n10.
func byValue(a, b string) int { return cmp.Or(len(a)-len(b), strings.Compare(a, b)) }

// withNumber returns the terms that have a number, the earliest first.
func (s Set) withNumber(number string) (terms []string) {
	for _, leader := range s.leaders[number] {
		terms = append(terms, number+"."+leader)
	}
	return terms
}

// Shared returns the terms that share their number with another, sorted.
func (s Set) Shared() (terms []string) {
	for number, leaders := range s.leaders {
		if len(leaders) > 1 {
			terms = append(terms, s.withNumber(number)...)
		}
	}
	slices.Sort(terms)
	return terms
}

// Name returns a term's number, followed by its leader only if two terms share that number.
func (s Set) Name(term string) string {
	number, leader, _ := strings.Cut(term, ".")
	if len(s.leaders[number]) > 1 && leader != noLeader {
		return term
	}
	return number
}

// Explain says in one line why a term shows its leader. It returns "" if the term does not.
func (s Set) Explain(term string) string {
	number, _, _ := strings.Cut(term, ".")
	if s.Name(term) == number {
		return ""
	}
	terms := s.withNumber(number)
	return fmt.Sprintf("several terms have the number %s, so each shows its leader; %s is the latest", number, terms[len(terms)-1])
}

// Resolve is the inverse of Name. It returns any text other than a plain number unchanged.
func (s Set) Resolve(name string) (term string, err error) {
	if number, err := strconv.ParseUint(name, 10, 64); err != nil || number == 0 {
		return name, nil
	}
	switch terms := s.withNumber(name); len(terms) {
	case 0:
		return "", fmt.Errorf("no node has been leader in term %s", name)
	case 1:
		return terms[0], nil
	default:
		return "", fmt.Errorf("several terms have the number %s: write %s", name, strings.Join(terms, " or "))
	}
}
