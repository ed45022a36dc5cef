package problems

import (
	"fmt"
	"slices"
	"strings"
)

// split hands each token to a part. A part's name turns to that part, and so does a value that only it can hold.
// If the answer names no part, a full list gives way to the next.
func (k key) split(tokens []token) ([][]token, error) {
	if len(k) == 1 {
		return [][]token{tokens}, nil
	}
	hasNames := slices.ContainsFunc(tokens, is(partName))
	shares := make([][]token, len(k))
	current := 0
	var heading *token // the name that turned to the current part, until a value follows
	for _, t := range tokens {
		owner := k.owner(t, current)
		if !hasNames && t.kind == atom && owner+1 < len(k) && k[owner+1].holds(t.text) && len(only(shares[owner], atom)) == k[owner].length {
			owner++
		}
		if heading != nil && owner != current {
			return nil, unclear(*heading)
		}
		if t.kind == partName && (owner != current || len(shares[owner]) == 0) {
			heading = &t
		} else if t.kind == atom || t.kind == nobody {
			heading = nil
		}
		current = owner
		shares[current] = append(shares[current], t)
	}
	if heading != nil {
		return nil, unclear(*heading)
	}
	for i, share := range shares {
		if last := len(share) - 1; last >= 0 && is(colon, dash, arrow)(share[last]) && i != current { // as in "379: n3 n4"
			shares[i] = share[:last]
		}
	}
	return shares, nil
}

// owner returns the part that a token belongs to, which is the current one if that can take it.
func (k key) owner(t token, current int) int {
	takes := func(p part) bool {
		switch t.kind {
		case atom:
			return p.holds(t.text)
		case partName:
			return slices.Contains(lower(p.names), t.text)
		case nobody, everyone:
			return p.isSet
		}
		return true
	}
	if other := slices.IndexFunc(k, takes); other >= 0 && !takes(k[current]) {
		return other
	}
	return current
}

// read returns the values that tokens give to p.
func (p part) read(tokens []token) ([]string, error) {
	if !slices.ContainsFunc(tokens, is(atom, everyone, nobody)) {
		return nil, fmt.Errorf("the answer is missing: use %s", key{p}.describeValues())
	}
	tokens, err := p.splitDigits(tokens)
	if err != nil {
		return nil, err
	}
	if p.isSet {
		return p.readSet(tokens)
	}
	return p.readList(tokens)
}

// splitDigits takes 124 apart, if p's values are digits and it has no other.
func (p part) splitDigits(tokens []token) ([]token, error) {
	i := slices.IndexFunc(tokens, func(t token) bool { return isNumber(t.typed) && len(t.typed) > 1 })
	isAlone := len(only(tokens, atom)) == 1
	switch {
	case p.numbers != digits || i < 0 || !isAlone && p.length > 0:
		return tokens, nil
	case !isAlone:
		return nil, unclear(tokens[i])
	}
	pieces := each(strings.Split(tokens[i].typed, ""), func(digit string) token { return token{kind: atom, text: digit, typed: digit} })
	return slices.Concat(tokens[:i], pieces, tokens[i+1:]), nil
}

// expandRanges replaces each range, such as C-F, with its members. Both ends must be in order, which is in lower case.
// It leaves any other dash where it is.
func expandRanges(tokens []token, order []string) []token {
	isLink := func(i int) bool { return i >= 0 && i < len(tokens) && is(dash, dots)(tokens[i]) }
	var expanded []token
	for i, t := range tokens {
		from, to := -1, -1
		if isLink(i) && i > 0 && i+1 < len(tokens) && !isLink(i-2) && !isLink(i+2) {
			from, to = slices.Index(order, tokens[i-1].text), slices.Index(order, tokens[i+1].text)
		}
		if from < 0 || to <= from {
			expanded = append(expanded, t)
			continue
		}
		for _, member := range order[from+1 : to] {
			expanded = append(expanded, token{kind: atom, text: member, typed: member, bracketed: t.bracketed})
		}
	}
	return expanded
}

// runs cuts tokens wherever belongs changes its answer.
func runs(tokens []token, belongs func(token) bool) (found [][]token) {
	for i, t := range tokens {
		if i == 0 || belongs(t) != belongs(tokens[i-1]) {
			found = append(found, nil)
		}
		found[len(found)-1] = append(found[len(found)-1], t)
	}
	return found
}
