package problems

import (
	"errors"
	"fmt"
	"slices"
)

// choice is what an answer says about a set: which values are in it, and which are not.
type choice struct{ in, out []token }

// readSet returns the members of a set, sorted.
func (p part) readSet(tokens []token) ([]string, error) {
	if !p.noRanges {
		tokens = expandRanges(tokens, lower(p.values))
	}
	for _, t := range tokens {
		if t.kind == atom && !p.holds(t.text) {
			return nil, fmt.Errorf("%.40q is not a possible answer: use %s", t.typed, key{p}.describeValues())
		}
		if is(tick, cross)(t) && !p.hasTicks {
			return nil, fmt.Errorf("%q could mean yes or no in this problem: write only the ones that it asks for", t.typed)
		}
	}
	read := readVerdicts
	if !slices.ContainsFunc(tokens, is(yes, no, tick, cross)) && !slices.ContainsFunc(withoutHeading(tokens), is(partName)) {
		read, tokens = p.readMembers, withoutHeading(tokens)
	}
	c, err := read(tokens)
	if err != nil {
		return nil, err
	}
	for _, t := range c.in {
		if slices.Contains(texts(c.out), t.text) {
			return nil, fmt.Errorf("it says both yes and no to %q", t.typed)
		}
		if t.bracketed != c.in[0].bracketed {
			return nil, errors.New("some are in brackets and some aren't: write only the ones that you mean, without brackets")
		}
	}
	saysNoToAll := p.numbers == noNumbers && len(asSet(texts(c.out))) == len(p.values) && !slices.ContainsFunc(tokens, is(cross))
	if len(c.in) == 0 && len(c.out) > 0 && !saysNoToAll { // some people choose with a cross
		return nil, errors.New("it only rules some out: write the ones that the problem asks for, or none")
	}
	return asSet(texts(c.in)), nil
}

// withoutHeading returns tokens without the names that they begin with, as in "conflicts: B C".
func withoutHeading(tokens []token) []token {
	for len(tokens) > 0 && tokens[0].kind == partName {
		tokens = tokens[1:]
		if len(tokens) > 0 && is(colon, dash, arrow)(tokens[0]) {
			tokens = tokens[1:]
		}
	}
	return tokens
}

// readMembers reads answers such as "A D", "none", "A D, not B" and "all except B".
func (p part) readMembers(tokens []token) (choice, error) {
	if len(tokens) == 1 && tokens[0].kind == nobody {
		return choice{}, nil
	}
	if len(tokens) > 0 && tokens[0].kind == everyone && p.numbers == noNumbers {
		return p.readAllBut(tokens[1:])
	}
	if i := slices.IndexFunc(tokens, is(except)); i > 0 {
		c, err := readNegations(tokens[:i])
		if err != nil {
			return c, err
		}
		return c.without(tokens[i], tokens[i+1:])
	}
	return readNegations(tokens)
}

// readAllBut reads what follows the word "all".
func (p part) readAllBut(tokens []token) (choice, error) {
	c := choice{in: each(lower(p.values), func(value string) token { return token{kind: atom, text: value} })}
	switch {
	case len(tokens) == 0:
		return c, nil
	case is(except, but)(tokens[0]):
		return c.without(tokens[0], tokens[1:])
	}
	return c, unclear(tokens[0])
}

// without returns c without the exceptions that follow a word such as "except".
func (c choice) without(word token, exceptions []token) (choice, error) {
	if len(exceptions) == 0 || len(only(exceptions, atom)) < len(exceptions) {
		return c, unclear(word)
	}
	c.in = slices.DeleteFunc(c.in, func(t token) bool { return slices.Contains(texts(exceptions), t.text) })
	c.out = append(c.out, exceptions...)
	return c, nil
}

// readNegations reads values, of which some may follow "not". That covers one value, or several with "or" between them.
// In "not B, C" nobody can tell whether it covers C.
func readNegations(tokens []token) (c choice, err error) {
	var negation *token
	for i, t := range tokens {
		switch {
		case t.kind != atom && (i+1 == len(tokens) || !is(not, or, but)(t) || !is(atom, not)(tokens[i+1])):
			return c, unclear(t)
		case t.kind == not && negation != nil && tokens[i-1].kind == not:
			return c, unclear(t)
		case t.kind == not:
			negation = &t
		case t.kind == but && negation == nil && tokens[i+1].kind != not, t.text == "nor" && negation == nil:
			return c, unclear(t)
		case t.kind == but:
			negation = nil
		case t.kind == or:
		case negation == nil:
			c.in = append(c.in, t)
		case is(not, or)(tokens[i-1]):
			c.out = append(c.out, t)
		default:
			return c, fmt.Errorf("it isn't clear whether %q covers %q: write only the ones that the problem asks for", negation.typed, t.typed)
		}
	}
	return c, nil
}

// readVerdicts reads answers such as "A ✓ B ✗", "yes: A D, no: B C" and "A and D are linearizable".
// The verdicts must all stand before their values, or all after them.
func readVerdicts(tokens []token) (c choice, err error) {
	groups := runs(tokens, is(atom))
	verdictFirst := tokens[0].kind != atom
	for pair := range slices.Chunk(groups, 2) {
		if len(pair) < 2 {
			return c, errVerdicts
		}
		values, verdict := pair[0], pair[1]
		if verdictFirst {
			values, verdict = verdict, values
		}
		isHeading := verdictFirst && verdict[len(verdict)-1].kind == colon
		if len(values) > 1 && !isHeading && !slices.ContainsFunc(verdict, is(partName)) { // as in "A B ✓ C", where A may be blank
			return c, errVerdicts
		}
		isIn, err := readVerdict(verdict)
		if err != nil {
			return c, err
		}
		if isIn {
			c.in = append(c.in, values...)
		} else {
			c.out = append(c.out, values...)
		}
	}
	return c, nil
}

var errVerdicts = errors.New("it isn't clear which ones you chose: write only the ones that the problem asks for")

// readVerdict reports whether some tokens say yes.
func readVerdict(tokens []token) (bool, error) {
	words := slices.DeleteFunc(slices.Clone(tokens), is(colon, dash, arrow))
	switch {
	case len(words) == 1 && is(yes, tick, partName)(words[0]):
		return true, nil
	case len(words) == 1 && is(no, cross)(words[0]), len(words) == 2 && is(not, no)(words[0]) && words[1].kind == partName:
		return false, nil
	}
	return false, errVerdicts
}
