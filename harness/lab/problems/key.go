package problems

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// key marks the answers to a task. It has a part for each thing that the task asks for.
//
// An answer is read as its writer meant it, or refused with the reason. Reading never looks at the solution, and
// passes over nothing that could change the meaning: tokens.go names every word and sign, read_parts.go hands them
// to the parts, and read_set.go and read_list.go say what they mean there.
type key []part

// part is a set or a list of values. Its fields, apart from the last three, describe how people write it.
type part struct {
	values  []string // the words that it may hold, in the sheet's order
	numbers numberKind
	aliases map[string]string // other ways to write a value, with spaces between their words and signs
	names   []string          // what people call the part, as in "refused: B C"
	nouns   []string          // words that add nothing to a value or a label, as in "step C" or "12 ms"

	isSet    bool
	hasTicks bool // a tick can only mean "is in the set"; false if it could also mean "is fine"
	noRanges bool // the values have no order

	length   int        // how many values a list has; 0 if the task doesn't say
	labels   [][]string // ways to name the places of a list, apart from counting them
	anyOrder bool       // without labels, the values of a list are taken in sorted order

	accepts  func(values []string) bool // the values are in lower case, and a set's are sorted
	solution []string                   // one right answer

	// flaw says what comes of values that are not accepted. It is nil if solution is the only right answer.
	flaw func(values []string) string
}

// numberKind says which numbers are values.
type numberKind int

const (
	noNumbers numberKind = iota
	anyNumbers
	digits // no value that makes sense has two digits, so 124 means 1 2 4
)

// sequence returns a list that has one right answer.
func sequence(solution []string, values ...string) part {
	return part{
		values: values, length: len(solution), solution: solution,
		accepts: func(got []string) bool { return slices.Equal(got, lower(solution)) },
	}
}

// perLetter returns a sequence with a value for each of the rows A, B, and so on.
func perLetter(solution []string, values ...string) part {
	return sequence(solution, values...).labelled(letters(len(solution)))
}

// subset returns a set of the choices that have some property.
func subset(solution, choices []string) part {
	return part{
		isSet: true, values: choices, solution: solution,
		accepts: func(got []string) bool { return slices.Equal(got, asSet(lower(solution))) },
	}
}

// ordering returns a list of all the names. It accepts every order that works, and flaw says why another doesn't.
// An order is a list of indexes into names.
func ordering(names []string, solution []int, works func(order []int) bool, flaw func(order []int) string) part {
	orderOf := func(got []string) []int {
		return each(got, func(name string) int { return slices.Index(lower(names), name) })
	}
	return part{
		values: names, names: []string{"order"}, length: len(names), solution: pick(names, solution),
		accepts: func(got []string) bool { return len(asSet(got)) == len(names) && works(orderOf(got)) },
		flaw: func(got []string) string {
			for _, name := range names {
				if !slices.Contains(got, strings.ToLower(name)) {
					return "your order leaves out " + name
				}
			}
			return flaw(orderOf(got))
		},
	}
}

func (p part) with(numbers numberKind) part {
	p.numbers = numbers
	return p
}

func (p part) withTicks() part {
	p.hasTicks = true
	return p
}

func (p part) named(names ...string) part {
	p.names = slices.Concat(p.names, names)
	return p
}

func (p part) about(nouns ...string) part {
	p.nouns = nouns
	return p
}

func (p part) labelled(labels ...[]string) part {
	p.labels = labels
	return p
}

// alias returns p with other ways to write one of its values.
func (p part) alias(value string, phrases ...string) part {
	if p.aliases == nil {
		p.aliases = map[string]string{}
	}
	for _, phrase := range phrases {
		p.aliases[phrase] = strings.ToLower(value)
	}
	return p
}

// unsafeSteps returns the set of steps after which a power failure does harm.
func unsafeSteps(unsafe []string, steps int) part {
	return subset(unsafe, letters(steps)).named("unsafe").about("step", "steps", "after", "right after")
}

// someNodes returns a set of nodes, which may be written as in "node 3".
func someNodes(solution, choices []string) part {
	p := subset(solution, choices).about("node", "nodes", "follower", "followers")
	for _, name := range choices {
		p = p.alias(name, "n "+name[1:], "node "+name[1:])
	}
	return p
}

// holds reports whether a word in lower case is a possible value of p.
func (p part) holds(word string) bool {
	return slices.Contains(lower(p.values), word) || p.numbers != noNumbers && isNumber(word)
}

// mark says where an answer is wrong, once for each part that is. It returns an error if it cannot be sure what the answer means.
func (k key) mark(answer string) (misses []string, err error) {
	tokens, err := k.tokens(answer)
	if err != nil {
		return nil, err
	}
	shares, err := k.split(tokens)
	if err != nil {
		return nil, err
	}
	for i, p := range k {
		where := ""
		if len(k) > 1 {
			where = fmt.Sprintf("for %q, ", p.names[0])
		}
		values, err := p.read(shares[i])
		if err != nil {
			return nil, fmt.Errorf("%s%w", where, err)
		}
		if !p.accepts(values) {
			misses = append(misses, where+p.describeMiss(values))
		}
	}
	return misses, nil
}

// answer returns one right answer, as a student could write it.
func (k key) answer() string {
	var parts []string
	for _, p := range k {
		text := cmp.Or(strings.Join(p.solution, " "), "none")
		if len(k) > 1 {
			text = p.names[0] + ": " + text
		}
		parts = append(parts, text)
	}
	return strings.Join(parts, ", ")
}

// describeMiss says where values that p does not accept go wrong, but not what would be right.
func (p part) describeMiss(values []string) string {
	solution := lower(p.solution)
	switch {
	case p.flaw != nil:
		return p.flaw(values)
	case p.isSet && slices.ContainsFunc(values, func(value string) bool { return !slices.Contains(solution, value) }):
		return "your answer includes something that it shouldn't"
	case p.isSet:
		return "something is missing"
	case p.anyOrder || len(values) != len(solution) || len(values) == 1:
		return "that is not the right result"
	}
	first := 0
	for values[first] == solution[first] {
		first++
	}
	return fmt.Sprintf("the first mistake is at position %d of %d", first+1, len(values))
}

func lower(words []string) []string { return each(words, strings.ToLower) }

func asSet(words []string) []string { return slices.Compact(slices.Sorted(slices.Values(words))) }
