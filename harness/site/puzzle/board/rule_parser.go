//go:build board

package main

import (
	"cmp"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"
)

// A rule is a condition as in Go, over whole numbers. It has a parser of its own, so that the download stays small
// and each message can quote what the reader typed.

const largestConstant = 999_999_999

var (
	token = regexp.MustCompile(`[\pL_][\pL\d_]*|\d*(?:[.,_e]\d+)+|\d+|&&|\|\||//|\*\*|--|\+\+|<<|>>|<>|=[<>!]|[<>=!]=*|[^\s\pZ]`)
	word  = regexp.MustCompile(`^[\pL_]`)

	// separated matches a whole number that is written as 1,000 or 1_000 or 1e3.
	separated = regexp.MustCompile(`^[1-9]\d*([,_]\d{3}|e\d+)+$`)

	synonyms = map[string]string{
		"and": "&&", "or": "||", "not": "!", "true": "true", "false": "false",
		"≥": ">=", "≤": "<=", "≠": "!=", "===": "==", "!==": "!=", "−": "-", "×": "*", "÷": "/",
	}

	// precedence says how tightly each operator binds. "!" binds like "&&", so "not a < b" means "not (a < b)".
	precedence = map[string]int{
		"||": 1, "&&": 2, "==": comparing, "!=": comparing, "<": comparing, "<=": comparing, ">": comparing, ">=": comparing,
		"+": 4, "-": 4, "*": 5, "/": 5,
	}

	// meant has the operator for each of the usual misspellings.
	meant = map[string]string{"&": "&&", "|": "||", "=": "==", "=>": ">=", "=<": "<=", "<>": "!=", "=!": "!=", "//": "/", "[": "(", "]": ")"}
)

const (
	comparing = 3 // the precedence of a comparison
	signing   = 6 // of a minus sign before a number
)

// typo is why a rule cannot be read, as a sentence for the reader.
type typo string

func complain(format string, args ...any) { panic(typo(fmt.Sprintf(format, args...))) }

type parser struct {
	names  []string
	text   string
	tokens [][]int // where each begins and ends
	next   int
}

// parseRule returns a rule's formula, or else its first typing mistake.
func parseRule(box RuleBox, text string) (f *formula, mistake typo) {
	defer func() {
		if cause := recover(); cause != nil {
			var isTypo bool
			if mistake, isTypo = cause.(typo); !isTypo {
				panic(cause)
			}
			f = nil
		}
	}()
	if utf8.RuneCountInString(text) > LongestRule {
		complain("This rule is too long. The limit is %d characters.", LongestRule)
	}
	p := &parser{text: text, tokens: token.FindAllStringIndex(text, -1)}
	for _, name := range box.Names {
		p.names = append(p.names, name.Name)
	}
	if len(p.tokens) == 0 {
		complain("The box is empty. Write a condition, such as “%s > 1”.", p.names[0])
	}
	for i := range p.tokens {
		p.checkSpelling(i)
	}
	f = p.formula(1)
	if p.at(p.next) == ")" {
		complain("The “)” after “%s” closes no bracket.", f.text)
	}
	if !f.isCondition {
		complain("“%s” is a number, but a rule must be true or false. Compare it with something.", f.text)
	}
	return f, ""
}

// typed returns the tokens from index from up to index to, as the reader typed them.
func (p *parser) typed(from, to int) string { return p.text[p.tokens[from][0]:p.tokens[to-1][1]] }

// at returns a token in Go's spelling, or "" after the last.
func (p *parser) at(i int) string {
	if i >= len(p.tokens) {
		return ""
	}
	return cmp.Or(synonyms[strings.ToLower(p.typed(i, i+1))], p.typed(i, i+1))
}

func (p *parser) checkSpelling(i int) {
	t := p.at(i)
	number, err := strconv.ParseFloat(strings.Replace(t, ",", ".", 1), 64)
	similar := slices.IndexFunc(p.names, func(name string) bool { return strings.EqualFold(name, strings.ReplaceAll(t, "_", "")) })
	switch {
	case precedence[t] > 0 || slices.Contains(p.names, t) || slices.Contains([]string{"!", "(", ")", "true", "false"}, t):
	case meant[t] != "":
		complain("A rule has no “%s”. Write “%s”.", t, meant[t])
	case similar >= 0:
		complain("There is no name “%s”. Write “%s”.", t, p.names[similar])
	case slices.Contains([]string{"if", "then", "else", "return", "vote", "commit"}, t):
		complain("Leave out “%s”: a rule is only the condition. Join its cases with && and ||.", t)
	case word.MatchString(t):
		complain("There is no name “%s”. The names are %s.", t, listed(p.names))
	case separated.MatchString(t):
		complain("Write “%s” with nothing but digits.", t)
	case err != nil:
		complain("A rule has no “%s”. It may use == != < <= > >= && || ! + - * / and round brackets.", t)
	case strings.ContainsAny(t, ".,_e"):
		complain("“%s” is not a whole number. For a half, divide by 2, or double the other side.", t)
	case number > largestConstant:
		complain("%s is too large. A number has at most nine digits.", t)
	}
}

// formula reads operands, and the operators between them that have at least the precedence least.
func (p *parser) formula(least int) *formula {
	from := p.next
	f := p.operand()
	for last := 0; precedence[p.at(p.next)] >= least; {
		op := p.at(p.next)
		p.next++
		right := p.formula(precedence[op] + 1)
		f = &formula{op: op, left: f, right: right, text: p.typed(from, p.next), isCondition: precedence[op] <= comparing}
		if last == comparing && precedence[op] == comparing {
			complain("“%s” is a chain of comparisons. Write each by itself, and join them with &&.", f.text)
		}
		f.checkOperands()
		last = precedence[op]
	}
	if t := p.at(p.next); t != "" && t != ")" && precedence[t] == 0 {
		complain("An operator is missing between “%s” and “%s”.", p.typed(p.next-1, p.next), p.typed(p.next, p.next+1))
	}
	return f
}

func (p *parser) operand() (f *formula) {
	from, t := p.next, p.at(p.next)
	if t == "" {
		complain("Something is missing after the last “%s”.", p.typed(from-1, from))
	}
	p.next++
	switch {
	case t == "(":
		f = p.formula(1)
		if p.at(p.next) != ")" {
			complain("The “(” before “%s” is never closed.", f.text)
		}
		p.next++
		return f
	case t == "!":
		f = &formula{op: t, right: p.formula(comparing), isCondition: true}
	case t == "-":
		f = &formula{op: t, left: &formula{op: "constant"}, right: p.formula(signing)}
	case t == ")" || precedence[t] > 0:
		complain("A name or a number is missing before “%s”.", p.typed(from, len(p.tokens)))
	case t == "true" || t == "false":
		f = &formula{op: "constant", constant: truth(t == "true"), isCondition: true}
	case slices.Contains(p.names, t):
		f = &formula{op: "name", name: slices.Index(p.names, t)}
	default:
		number, _ := strconv.ParseFloat(t, 64) // its spelling was checked
		f = &formula{op: "constant", constant: number}
	}
	f.text = p.typed(from, p.next)
	f.checkOperands()
	return f
}

// checkOperands complains about operands of the wrong type, and about those that cannot be what the reader meant.
func (f *formula) checkOperands() {
	comparesConditions := (f.op == "==" || f.op == "!=") && f.left.isCondition && f.right.isCondition
	joinsConditions := f.op == "&&" || f.op == "||" || f.op == "!"
	for _, operand := range []*formula{f.left, f.right} {
		switch {
		case operand == nil || comparesConditions:
		case joinsConditions && !operand.isCondition:
			complain("“%s” is a number, but “%s” needs something that is true or false. Compare it with something.", operand.text, f.op)
		case !joinsConditions && operand.isCondition:
			complain("“%s” is true or false, but “%s” needs a number here.", operand.text, f.op)
		}
	}
	if precedence[f.op] == comparing && f.left.op == "name" && f.left.text == f.right.text {
		complain("“%s” compares %s with itself.", f.text, f.left.text)
	}
	isFraction := f.op == "/" && f.left.op == "constant" && f.right.op == "constant" && math.Mod(f.left.constant, f.right.constant) > 0
	if isFraction {
		complain("“%s” is %.0f, because “/” drops the remainder. Multiply the other side instead.", f.text, f.value(situation{}))
	}
}

// listed joins words as a sentence does.
func listed(words []string) string {
	last := len(words) - 1
	if last == 0 {
		return words[0]
	}
	return strings.Join(words[:last], ", ") + " and " + words[last]
}
