package probe

import "strings"

// Site is a statement, a case, or a field of a literal that reports when it runs.
type Site struct {
	Number   int // as in its events
	File     string
	Line     int
	Source   string // that line, without its indentation
	Function string // see Label
	IsTest   bool   // whether it only chooses what runs next, as an if, a case or a loop does

	expression []piece     // what the site computes
	results    []piece     // what comes of that; the source of each is a name, or empty
	slots      []constants // one for each value that it reports; slot 1 is the first
	takenIf    string      // for a condition, the result that leads into its branch
}

// piece is a part of a site's source.
type piece struct {
	source string
	slot   int // the value that takes its place; 0 if there is none
}

// Run is one run of a site, with the values that it has computed.
type Run struct {
	Site
	values map[int]string
}

// Inputs returns the site's expression with this run's values in it, such as "1 == 2". An operand
// that was not evaluated, or has no short form, stays as it is written. If all do, the result is "".
func (r Run) Inputs() string {
	var b strings.Builder
	hasValue := false
	for _, p := range r.expression {
		if value := r.values[p.slot]; value != "" {
			p.source, hasValue = value, true
		}
		b.WriteString(p.source)
	}
	if !hasValue {
		return ""
	}
	return b.String()
}

// Results returns what the site has assigned, returned or decided, such as "ok = false".
func (r Run) Results() string {
	var all []string
	for _, p := range r.results {
		switch value := r.values[p.slot]; {
		case p.slot == 0 && len(r.results) > 1: // a constant
			all = append(all, p.source)
		case value == "", value == "nil" && p.source == "err": // that is no news
		case p.source == "":
			all = append(all, value)
		default:
			all = append(all, p.source+" = "+value)
		}
	}
	return strings.Join(all, ", ")
}

// String returns the inputs and the results, as in "1 == 2 → false". It is "" if the run has neither.
func (r Run) String() string {
	inputs, results := r.Inputs(), r.Results()
	if inputs == "" || results == "" {
		return inputs + results
	}
	return inputs + " → " + results
}

// Consequence says where a condition has led, because a value under "if !ok" is easily read the wrong
// way round. It is "" for any other site, and for a condition that is still being evaluated.
func (r Run) Consequence() string {
	if r.takenIf == "" || len(r.results) == 0 {
		return ""
	}
	switch r.values[r.results[0].slot] {
	case "":
		return ""
	case r.takenIf:
		return ", so the branch is taken"
	}
	return ", so the branch is skipped"
}

// IsNegated reports whether the site is a condition that begins with "!". Its result is that of the rest.
func (s Site) IsNegated() bool { return s.takenIf == "false" }
