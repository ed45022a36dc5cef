package main

import (
	"context"
	"go/scanner"
	"go/token"
	"regexp"
	"slices"
	"strings"
)

// otherNamesFile lists the words in the text that look like names of our code, and are not.
const otherNamesFile = "harness/site/cmd/listings/other_names.txt"

var (
	// plainName matches any name but one in capitals, such as GET or KEY.
	plainName = regexp.MustCompile(`\b[A-Z]?[a-z]\w*`)
	camelName = regexp.MustCompile(`\b[A-Za-z][a-z]+[A-Z][a-z]\w*`)
	// loneName matches inline code that is just a name, as in `save`, `Catchup.save()` and `why save`.
	loneName = regexp.MustCompile("^`(why )?(\\w+\\.)?[a-zA-Z]+(\\(\\))?`$")
	fileName = regexp.MustCompile("\\.(go|log|md|txt)`$")
	// testPattern matches a line whose inline code chooses tests by parts of their names.
	testPattern = regexp.MustCompile(`^- (Tests|Advice): |-run |Test\w+…`)
	// breakpoint matches a line for Delve, and captures the function.
	breakpoint = regexp.MustCompile(`^break ([A-Za-z]\w*)(?: if |$)`)
	// aboutSteps matches the files whose text is about the code of a step, and not about the small store's.
	aboutSteps = regexp.MustCompile(`^(steps/|docs/inside/|docs/plays/|(exercises|solutions)/0)`)
)

// vocabulary holds the words of our Go code, and for each whether a step has it.
type vocabulary map[string]bool

func (v vocabulary) add(word string, inSteps bool) { v[word] = v[word] || inSteps }

// A mention is a name in a comment, in a field or on a page.
type mention struct {
	file string
	line int
	name string
}

// checkNames checks the names in the prose, in the plays' captions and in the steps' comments. Text about
// a step may use only the steps' names, and other text may use any name of our code.
func (c *checker) checkNames(ctx context.Context) error {
	sources, err := filesOf(c.root, ".go")
	if err != nil {
		return err
	}
	known := vocabulary{}
	var mentions []mention
	for _, file := range sources {
		mentions = append(mentions, known.learn(file, strings.Join(linesOf(c.root, file), "\n"))...)
	}
	for _, line := range linesOf(c.root, otherNamesFile) {
		known.add(line, true)
	}

	texts, err := filesOf(c.root, ".md")
	for _, file := range append(texts, glob(c.root, playFiles)...) {
		if strings.Contains(file, "from-scratch/") { // these pages name the libraries of other languages
			continue
		}
		if p, err := parsePage(file, strings.Join(linesOf(c.root, file), "\n")); err == nil { // checkPage reports the error
			mentions = append(mentions, p.mentions()...)
		}
	}

	var existing []mention
	for _, m := range slices.Compact(mentions) {
		inSteps, exists := known[m.name]
		where := "our code"
		if aboutSteps.MatchString(m.file) {
			where, exists = "the steps' code", inSteps
		}
		if exists {
			existing = append(existing, m)
		} else {
			c.reportAt(m.file, m.line, "%s is not a name in %s. Correct it, or list it in %s", m.name, where, otherNamesFile)
		}
	}
	c.noteNamesakes(ctx, existing)
	return err
}

// learn adds the words of a Go file. It returns the names in the file's comments, if the file is a step's.
func (v vocabulary) learn(file, text string) (mentions []mention) {
	inSteps := strings.HasPrefix(file, "steps/")
	positions := token.NewFileSet().AddFile(file, -1, len(text))
	var s scanner.Scanner
	s.Init(positions, []byte(text), nil, scanner.ScanComments)
	for at, kind, word := s.Scan(); kind != token.EOF; at, kind, word = s.Scan() {
		switch {
		case kind == token.IDENT || kind.IsKeyword():
			v.add(word, inSteps)
		case kind == token.STRING: // it may hold a verb of the shell or a field of JSON, but it declares no name
			for _, plain := range plainName.FindAllString(camelName.ReplaceAllString(word, ""), -1) {
				v.add(plain, inSteps)
			}
		case kind == token.COMMENT && inSteps:
			for _, name := range camelName.FindAllString(word, -1) {
				mentions = append(mentions, mention{file, positions.Line(at), name})
			}
		}
	}
	return mentions
}

// mentions returns the names in the inline code and the breakpoints of a page. A single plain word counts only on a page about a step.
func (p *page) mentions() (found []mention) {
	for i, line := range p.prose() {
		if testPattern.MatchString(line) {
			continue
		}
		for _, span := range inlineCode.FindAllString(line, -1) {
			form := camelName
			if aboutSteps.MatchString(p.path) && loneName.MatchString(span) && !fileName.MatchString(span) {
				form = plainName
			}
			for _, name := range form.FindAllString(strings.TrimPrefix(span, "`why "), -1) {
				found = append(found, mention{p.path, i + 1, name})
			}
		}
	}
	for i, line := range p.lines {
		if m := breakpoint.FindStringSubmatch(line); m != nil && aboutSteps.MatchString(p.path) {
			found = append(found, mention{p.path, i + 1, m[1]})
		}
	}
	return found
}
