package problems

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// kind is what a token does in an answer.
type kind int

const (
	stranger kind = iota // nothing that the reader knows
	filler               // a comma, a bracket, or a word such as "and"
	atom                 // a value or a label
	label                // an atom that names a place in a list
	partName             // as in "log: 1 2"
	colon                // ties a label or a name to what follows
	dash                 // a range, a colon or a comma, depending on its neighbours
	dots                 // a range
	arrow                // a colon, or "comes before"
	precedes             // "comes before", and never a colon: "A < 53" does not say that A is 53
	or                   // a comma in a set, and a hedge in a list
	yes                  // "is in the set"
	no                   // "is not in the set"
	tick                 // yes, in some problems
	cross                // no, in some problems
	not                  // leaves out the next value
	except               // leaves out all further values
	but                  // ends a "not", or means "except" after "all"
	everyone             // the full set
	nobody               // the empty set
)

// token is a word, a sign or a phrase of an answer.
type token struct {
	kind      kind
	text      string // in lower case; an alias has become its value
	typed     string // for messages
	bracketed bool   // it stands between brackets
	closed    bool   // ")" or "." follows, as after the numbers of a list
}

// The beginning and the end of an answer count as signs, so that an alias can demand to be the whole answer.
const (
	begin = "\x02"
	end   = "\x03"
)

// commonPhrases are the words and signs that mean the same in every problem. A problem's own words come first.
var commonPhrases = map[kind][]string{
	filler: {
		begin, end, ",", ";", ".", "/", "|", "&", "+", "(", ")", "[", "]", "{", "}", "*", "_", "`", `"`, "'", "“", "”", "‘", "’", "•", "·", "、",
		"and", "then", "only", "the", "is", "are",
	},
	colon:    {":", "="},
	dash:     {"-", "‐", "–", "—", "−"},
	dots:     {"..", "to", "through"},
	arrow:    {"->", "=>", "→", "⇒"},
	precedes: {"<", "before"}, // not ">", which some write for "then" and others for "after"
	or:       {"or", "nor"},
	yes:      {"yes", "true"},
	no:       {"no", "false"},
	tick:     {"✓", "✔", "☑", "✅", "√"},
	cross:    {"✗", "✘", "✕", "✖", "❌", "×"},
	not:      {"not"},
	except:   {"except", "except for", "without"},
	but:      {"but"},
	everyone: {"all", "all of them"},
	nobody:   {"none", "none of them", "nothing", "nobody", "no one", "∅", "{ }", "[ ]"},
	stranger: {"not only"},
}

// longestPhrase is the most words and signs that a phrase may have.
const longestPhrase = 9

var (
	bullet = regexp.MustCompile(`(?m)^ *[-–] +`)
	lexeme = regexp.MustCompile(`\d+(\.\d+)+|[\pL\d]+|\.\.+|[-=]+>|\S`)

	// The ways in which words run together, as in n1n2, 12ms and BC124.
	seams = []*regexp.Regexp{regexp.MustCompile(`\pL\d+`), regexp.MustCompile(`\pL+|\d+`), regexp.MustCompile(`\pL|\d+`)}
)

// lexicon maps each phrase that an answer may hold, apart from numbers, to its meaning.
type lexicon map[string]token

func (k key) lexicon() lexicon {
	known := lexicon{}
	add := func(kind kind, phrases []string) {
		for _, phrase := range lower(phrases) {
			known[phrase] = token{kind: kind, text: phrase}
		}
	}
	for kind, phrases := range commonPhrases {
		add(kind, phrases)
	}
	for _, p := range k {
		add(filler, p.nouns)
		add(partName, p.names)
		add(atom, slices.Concat(p.values, slices.Concat(p.labels...)))
		for phrase, value := range p.aliases {
			known[phrase] = token{kind: atom, text: value}
		}
	}
	return known
}

// find returns the meaning of a phrase, which is a stranger if it has none.
func (l lexicon) find(phrase string) (t token, found bool) {
	t, found = l[strings.ToLower(phrase)]
	if n, err := strconv.Atoi(phrase); !found && err == nil {
		t, found = token{kind: atom, text: strconv.Itoa(n)}, true
	}
	t.typed = strings.Trim(phrase, begin+end+" ")
	return t, found
}

// next returns the longest phrase that lexemes begin with, and how many of them it takes.
func (l lexicon) next(lexemes []string) (token, int) {
	for n := min(longestPhrase, len(lexemes)); n > 1; n-- {
		if t, found := l.find(strings.Join(lexemes[:n], " ")); found {
			return t, n
		}
	}
	t, _ := l.find(lexemes[0])
	return t, 1
}

// unglue returns the words that have run together in word, or nil if it cannot be taken apart.
func (l lexicon) unglue(word string) []string {
	for _, seam := range seams {
		pieces := seam.FindAllString(word, -1)
		hasStranger := slices.ContainsFunc(pieces, func(piece string) bool {
			t, _ := l.find(piece)
			return t.kind == stranger
		})
		if !hasStranger && strings.Join(pieces, "") == word {
			return pieces
		}
	}
	return nil
}

// tokens returns the tokens of an answer, without the fillers. It returns an error for a word or sign that it doesn't know.
func (k key) tokens(answer string) ([]token, error) {
	if hedge := k.findHedge(answer); hedge != "" {
		return nil, unclear(token{typed: hedge})
	}
	known := k.lexicon()
	var tokens []token
	depth := 0
	for rest := lexemes(answer); len(rest) > 0; {
		t, n := known.next(rest)
		rest = rest[n:]
		switch {
		case t.kind == stranger:
			pieces := known.unglue(t.typed)
			if len(pieces) < 2 || k.mayBeEnglish(t.typed) {
				return nil, fmt.Errorf("%.40q is not a possible answer: use %s, with spaces between them", t.typed, k.describeValues())
			}
			rest = slices.Concat(pieces, rest)
		case t.kind != filler:
			t.bracketed, t.closed = depth > 0, len(rest) > 0 && (rest[0] == ")" || rest[0] == ".")
			tokens = append(tokens, t)
		case strings.Contains("([{", t.text):
			depth++
		case strings.Contains(")]}", t.text):
			depth = max(0, depth-1)
		}
	}
	return tokens, nil
}

var (
	orMore     = regexp.MustCompile(`\d+\+(?:[^\pL\d]|$)`)
	slashed    = regexp.MustCompile(`[\pL\d]+/[\pL\d]+`)
	notSlashed = regexp.MustCompile(`[\pL\d][ ,;]+[\pL\d]`)
)

// findHedge returns a piece of an answer that may name several possibilities with a sign that elsewhere only
// separates: "379+", or the "E/D" in "C B E/D F". It returns "" if there is none.
func (k key) findHedge(answer string) string {
	if !k[0].isSet && notSlashed.MatchString(answer) && slashed.MatchString(answer) {
		return slashed.FindString(answer)
	}
	return strings.TrimSpace(orMore.FindString(answer))
}

// lexemes splits an answer into words and signs.
func lexemes(answer string) []string {
	answer = strings.Map(func(r rune) rune {
		if unicode.In(r, unicode.Cf, unicode.Variation_Selector) { // invisible
			return -1
		}
		return r
	}, norm.NFKC.String(answer))
	found := lexeme.FindAllString(bullet.ReplaceAllString(answer, ""), -1)
	for i, text := range found {
		if strings.HasPrefix(text, "..") || strings.HasSuffix(text, ">") { // of any length
			found[i] = text[max(0, len(text)-2):]
		}
	}
	return slices.Concat([]string{begin}, found, []string{end})
}

// mayBeEnglish reports whether a run of letters could be a word, such as "bad", rather than the set B A D.
// A list needs no such care, because a stray word spoils its length.
func (k key) mayBeEnglish(run string) bool {
	if !k[0].isSet || strings.ContainsFunc(run, unicode.IsDigit) {
		return false
	}
	chars := strings.Split(strings.ToLower(run), "")
	return len(asSet(chars)) < len(chars) || run != strings.ToUpper(run) && !slices.IsSorted(chars)
}

func (k key) describeValues() string {
	var words []string
	for _, p := range k {
		for _, word := range p.values {
			if !slices.Contains(words, word) && !isNumber(word) {
				words = append(words, word)
			}
		}
	}
	if slices.ContainsFunc(k, func(p part) bool { return p.numbers != noNumbers }) {
		words = append(words, "numbers")
	}
	return strings.Join(words, ", ")
}

func isNumber(word string) bool {
	_, err := strconv.Atoi(word)
	return err == nil
}

// is returns a test for tokens of some kinds.
func is(kinds ...kind) func(token) bool {
	return func(t token) bool { return slices.Contains(kinds, t.kind) }
}

// only returns the tokens of some kinds.
func only(tokens []token, kinds ...kind) []token {
	return slices.DeleteFunc(slices.Clone(tokens), func(t token) bool { return !is(kinds...)(t) })
}

func texts(tokens []token) []string { return each(tokens, func(t token) string { return t.text }) }

// unclear returns the error for a token that is known, but makes no sense where it stands.
func unclear(t token) error {
	return fmt.Errorf("it isn't clear what %.40q means here: write only the answers, with spaces between them", t.typed)
}
