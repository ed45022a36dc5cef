package problems

import (
	"fmt"
	"slices"
	"strings"
)

// entry is a value of a list, with the label that says where it belongs.
type entry struct{ label, value string }

// readList returns the values of a list, in the order of its places.
func (p part) readList(tokens []token) ([]string, error) {
	tokens = withoutHeading(tokens)
	if last := len(tokens) - 1; tokens[last].kind == partName {
		tokens = tokens[:last]
	}
	if len(p.labels) > 0 && slices.Equal(p.labels[0], letters(p.length)) {
		tokens = expandRanges(tokens, lower(p.labels[0]))
	}
	for i, t := range tokens {
		isLink := is(colon, dash, arrow, precedes)(t) && i > 0 && i+1 < len(tokens) && tokens[i-1].kind == atom
		if t.kind != atom && !isLink {
			return nil, unclear(t)
		}
		if isLink && !p.holds(tokens[i-1].text) && !p.holds(tokens[i+1].text) {
			return nil, fmt.Errorf("no answer follows %.40q", tokens[i-1].typed)
		}
	}
	atoms := p.findLabels(tokens)
	if !slices.ContainsFunc(atoms, is(label)) {
		return p.readPlainList(tokens)
	}
	if i := slices.IndexFunc(tokens, is(precedes)); i >= 0 {
		return nil, unclear(tokens[i])
	}
	entries, err := pairUp(atoms)
	if err != nil {
		return nil, err
	}
	return p.place(entries)
}

// readPlainList reads values without labels. A sign between them must be the same everywhere, as in "C -> B -> A".
func (p part) readPlainList(tokens []token) ([]string, error) {
	values, links := texts(only(tokens, atom)), only(tokens, colon, dash, arrow, precedes)
	if len(links) > 0 {
		isChain := len(links) == len(values)-1 && len(asSet(texts(links))) == 1
		if !isChain || links[0].text == "=" || !is(arrow, precedes)(links[0]) && len(values) == 2 { // two values may be a range
			return nil, unclear(links[0])
		}
	}
	if p.length > 0 && len(values) != p.length {
		return nil, fmt.Errorf("the problem asks for %s, and you gave %d", countAnswers(p.length), len(values))
	}
	if p.anyOrder {
		slices.Sort(values)
	}
	return values, nil
}

// findLabels returns the atoms of a list, with its labels marked as such. A number that could be a value is a label
// only if the whole list looks like "1: 7, 2: 8" or "1) 7 2) 8".
func (p part) findLabels(tokens []token) []token {
	atoms := only(tokens, atom)
	isNumbered := len(atoms) == 2*p.length
	n := 0
	for i, t := range tokens {
		if t.kind == atom {
			isLinked := i+1 < len(tokens) && tokens[i+1].kind != atom
			isNumbered = isNumbered && (n%2 == 1 && !isLinked || n%2 == 0 && isNumber(t.text) && (isLinked || t.closed))
			n++
		}
	}
	for i, t := range atoms {
		if !p.holds(t.text) || isNumbered && i%2 == 0 && p.holds(atoms[i+1].text) {
			atoms[i].kind = label
		}
	}
	return atoms
}

// pairUp gives each label its value. It reads "A 7 B 8", "7 A 8 B", "A D: 7" and "A B: 7 8".
func pairUp(atoms []token) (entries []entry, err error) {
	for pair := range slices.Chunk(runs(atoms, is(label)), 2) {
		if len(pair) < 2 {
			return nil, fmt.Errorf("it isn't clear what %.40q belongs to: give each answer a label, or none of them", pair[0][0].typed)
		}
		labels, values := pair[0], pair[1]
		if labels[0].kind != label {
			labels, values = values, labels
		}
		isTable := len(labels) == len(values) && 2*len(labels) == len(atoms)
		if len(values) > 1 && !isTable {
			return nil, fmt.Errorf("%.40q has %d answers next to it: give each answer a label, or none of them", labels[0].typed, len(values))
		}
		for i, l := range labels {
			entries = append(entries, entry{l.text, values[i%len(values)].text})
		}
	}
	return entries, nil
}

// place puts each value where its label says. If the task itself repeats a label, its values keep their order.
func (p part) place(entries []entry) ([]string, error) {
	given := each(entries, func(e entry) string { return e.label })
	counted := numerals(indexes(p.length + 1)[1:])
	schemes := append(slices.Clone(p.labels), counted)
	i := slices.IndexFunc(schemes, func(labels []string) bool {
		return slices.Equal(slices.Sorted(slices.Values(lower(labels))), slices.Sorted(slices.Values(given)))
	})
	if i < 0 {
		return nil, fmt.Errorf("it needs one answer for each of %s, and has them for %.80s", strings.Join(schemes[0], " "), strings.Join(given, " "))
	}
	var values []string
	for _, name := range lower(schemes[i]) {
		at := slices.IndexFunc(entries, func(e entry) bool { return e.label == name })
		values = append(values, entries[at].value)
		entries = slices.Delete(entries, at, at+1)
	}
	return values, nil
}

func countAnswers(n int) string {
	if n == 1 {
		return "one answer"
	}
	return fmt.Sprint(n, " answers")
}
