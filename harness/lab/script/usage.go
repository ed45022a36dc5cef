package script

import (
	_ "embed" // for usage.txt
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"zeyrho/steps/05-replication/node"
)

// usage is both the help and the grammar of the common verbs. A line that is not indented is a
// form: [brackets] mark an option, a|b is a choice, and judge says what the capitals stand for.
// The forms that are written as in the step's shell are only help; see fromShell.
//
//go:embed usage.txt
var usage string

// ErrNoCluster is the error for a script that lacks its first line.
var ErrNoCluster = errors.New(`there are no nodes yet: start with "cluster nodes=3"`)

const (
	maxNodes = 99
	maxCount = 1 << 20
)

// Check returns an error if a line has a word, or a line below it, that its verb would not use.
func (w *World) Check(s Line) error {
	_, err := w.parse(s)
	return err
}

// parse checks s, and returns it in the words of the usage.
func (w *World) parse(s Line) (Line, error) {
	s.World = w
	typed := s.Word(0)
	if w.recipe.Verbs[s.Word(0)] != nil {
		if len(formsOf(w.recipe.Usage, s.Word(0))) == 0 {
			return s, nil // the verb checks its own words
		}
	} else {
		if hasShellQuotes(s.Words) {
			return s, errors.New("quotes are not supported here: a key or a value must be a single word")
		}
		s.Words = fromShell(s.Words)
	}

	switch verb := s.Word(0); {
	case verb != "cluster" && len(formsOf(usage+w.recipe.Usage, verb)) == 0:
		return s, unknownVerb(verb)
	case s.Hear != nil && w.recipe.Verbs[verb] == nil && !slices.Contains([]string{"write", "read", "open"}, verb):
		return s, fmt.Errorf("a client can write, read or open, but not %s", verb)
	case s.Input != "" && verb == "write":
		_, err := s.writes()
		return s, err
	case s.Input != "":
		first, _, _ := strings.Cut(s.Input, "\n")
		return s, fmt.Errorf("%q would not run: follow each command with ---- and an empty line", first)
	}
	return s.matchForm(typed)
}

// hasShellQuotes reports whether a request is written as in the step's shell, and has quotes, which
// that shell would remove. After "write NODE" or "read NODE", a quote is a character like any other.
func hasShellQuotes(words []string) bool {
	if len(words) == 0 || !slices.Contains(append(commands(), "get"), words[0]) {
		return false
	}
	return slices.ContainsFunc(words, func(word string) bool { return strings.IndexAny(word, `"'`) == 0 })
}

// alone gives the meaning of a verb that is written without its arguments.
var alone = map[string]string{"deliver": "stabilize", "wait": "settle", "fill": "fill leader 10 size=100"}

// splitAddressee separates a request from its "at NODE". Without those words, it is for the leader.
func splitAddressee(words []string) (rest []string, at string) {
	operands := 2
	if words[0] == "put" {
		operands = 3
	}
	at = "leader"
	for i := 0; i < len(words); i++ {
		if i >= operands && words[i] == "at" && i+1 < len(words) {
			i++
			at = words[i]
		} else {
			rest = append(rest, words[i])
		}
	}
	return rest, at
}

// fromShell rewrites a move that is written as in the step's shell, or in the sandbox.
func fromShell(words []string) []string {
	if len(words) == 0 {
		return nil
	}
	switch request, at := splitAddressee(words); {
	case len(words) == 1 && alone[words[0]] != "":
		return strings.Fields(alone[words[0]])
	case slices.Contains(commands(), words[0]):
		words = slices.Concat([]string{"write", at}, request)
	case words[0] == "get":
		words = slices.Concat([]string{"read", at}, request[1:])
	}

	const afterKey = 4 // write n1 delete k
	for i := len(words) - 2; words[0] == "write" && i >= afterKey; i-- {
		if words[i] == "if" && (i > afterKey || words[2] != "put") {
			return slices.Concat(words[:i], []string{"if=" + words[i+1]}, words[i+2:])
		}
	}
	return words
}

// formsOf returns the forms that a usage has for verb.
func formsOf(usage, verb string) (forms []string) {
	for line := range strings.SplitSeq(usage, "\n") {
		if slices.Contains(verbsOf(line), verb) {
			forms = append(forms, line)
		}
	}
	return forms
}

// matchForm finds the form of s, and notes where its options begin. An error shows the forms of the
// verb that was typed.
func (s Line) matchForm(typed string) (Line, error) {
	forms := formsOf(s.recipe.Usage, s.Word(0))
	if len(forms) == 0 {
		if s.Word(0) == "cluster" {
			return s, nil // only whoever made this world knows its settings
		}
		forms = formsOf(usage, s.Word(0))
	}

	var nearest misfit
	for _, form := range forms {
		options, miss := s.match(strings.Fields(form))
		if miss == nil {
			s.options = options
			return s, s.checkMeaning()
		}
		if miss.at > nearest.at || miss.at == nearest.at && nearest.patterns == nil {
			nearest = *miss
		}
	}
	if short := formsOf(usage, typed); typed != s.Word(0) && len(short) > 0 {
		forms = short
	}
	return s, fmt.Errorf("%s. Usage:\n  %s", s.explain(nearest), strings.Join(forms, "\n  "))
}

// checkMeaning refuses a line that fits its form, and would still not do what it says.
func (s Line) checkMeaning() error {
	if s.Value("seen") != "" && s.Value("level") != "session" {
		return errors.New("seen= requires level=session")
	}
	if _, err := s.seen(); err != nil {
		return err
	}
	if s.Word(0) != "write" || s.recipe.Verbs["write"] != nil {
		return nil
	}
	_, err := s.command()
	return err
}

// match returns the index of the first option, or a misfit unless form uses every word of s.
func (s Line) match(form []string) (at int, miss *misfit) {
	var options, repeatable []string
	for _, pattern := range form {
		repeated, repeats := strings.CutSuffix(pattern, "...")
		switch {
		case strings.HasPrefix(pattern, "["):
			options = append(options, strings.Trim(pattern, "[]"))
		case repeats:
			repeatable = []string{repeated}
			for s.fits(s.Word(at), repeated) {
				at++
			}
		case s.fits(s.Word(at), pattern):
			at++
		default:
			return 0, &misfit{at, []string{pattern}}
		}
	}

	for n, word := range s.Words[at:] {
		i := slices.IndexFunc(options, func(option string) bool { return s.fits(word, option) })
		if i < 0 {
			return 0, &misfit{at + n, slices.Concat(repeatable, options)}
		}
		options = slices.Delete(options, i, i+1) // each at most once
	}
	return at, nil
}

// fits reports whether word can stand where a form has pattern.
func (w *World) fits(word, pattern string) bool {
	if name, kind, ok := strings.Cut(pattern, "="); ok {
		value, isNamed := strings.CutPrefix(word, name+"=")
		return isNamed && w.fits(value, kind)
	}
	fits, _ := w.judge(word, pattern)
	return fits
}

// judge is fits for a pattern without a name. meaning says which words fit, unless the pattern says so itself.
func (w *World) judge(word, pattern string) (fits bool, meaning string) {
	n, err := strconv.Atoi(word)
	isNumber := err == nil && n >= 0
	switch pattern {
	case "NODE":
		return word == "leader" || w.member(word) != nil, fmt.Sprintf("a node; use n1 to n%d, or leader", len(w.Members))
	case "NODES":
		return isNumber && 0 < n && n <= maxNodes, fmt.Sprintf("a number of nodes from 1 to %d", maxNodes)
	case "COUNT":
		return isNumber && n <= maxCount, fmt.Sprintf("a number from 0 to %d", maxCount)
	case "NUMBER":
		return isNumber, "a non-negative integer"
	case "ACKS":
		return err == nil && n >= -1 || word == "async" || word == "all", "a number of disks, async or all"
	case "VERSION":
		return isNumber || word == "absent", "a version; use a number or absent"
	case "REQUEST":
		_, number, _ := strings.Cut(word, "/")
		return w.fits(number, "NUMBER"), "a session and a sequence number, such as s/1"
	case "ID":
		_, err := node.ParseID(word)
		return err == nil, "a node name such as n4"
	case "POSITION":
		index, term, _ := strings.Cut(word, "@")
		_, err := node.ParsePosition(word)
		isPlain := w.fits(index, "NUMBER") && w.fits(term, "NUMBER") // Line.seen finds its leader
		return err == nil || isPlain, "a log position such as 2@1 (index 2, term 1)"
	case "MESSAGE":
		return slices.Contains(messageKinds, MessageType(word)), "one of " + strings.Join(messageKinds, ", ")
	case "TIME":
		d, err := time.ParseDuration(word)
		return err == nil && d >= 0, "a duration such as 2s or 50ms"
	case strings.ToUpper(pattern): // any other name, such as KEY
		return word != "", ""
	}
	return slices.Contains(strings.Split(pattern, "|"), word), ""
}
