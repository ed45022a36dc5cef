// Package demand pairs each requirement in the pages with the evidence that the judge tests it.
//
// It cuts the pages into passages and reads the list of their evidence, [ListFile]. A test of package judge
// compares the two.
package demand

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"zeyrho/harness/util/markdown"
	"zeyrho/harness/util/plain"
	"zeyrho/harness/util/slicesx"
)

// Passage is a sentence, a row of a table, or a numbered task of a page.
type Passage struct {
	Place string // the page and, unless this is a task, a colon and the heading of the section
	Text  string // without links and bold type; for a task, its heading

	Task        int    // its number, or 0 if this is not a task
	Body        string // the text of a task
	Confessions string // what the page says that the judge doesn't test here
}

// section is a heading and the text up to the next.
type section struct{ heading, body string }

// untestedHeading is the heading of a section that confesses for its whole page.
const untestedHeading = "What the judge doesn't test"

var (
	unread      = regexp.MustCompile(`^<(!--|a id=|/a>)`)
	confession  = regexp.MustCompile(`doesn't test|No test can`)
	sentenceEnd = regexp.MustCompile("([.?!]\\)?) ([A-Z0-9`(])")
)

// readSections returns the sections of a page below docs, without code, comments, links and bold type.
func readSections(root, page string) (all []section, err error) {
	data, err := os.ReadFile(filepath.Join(root, "docs", page))
	if err != nil {
		return nil, err
	}
	lines := strings.SplitAfter(markdown.Replace(string(data), prose), "\n")
	for _, h := range slices.Backward(markdown.Scan(strings.Join(lines, ""))) {
		if h.Kind == markdown.Heading && strings.HasPrefix(h.Before, "##") {
			all = slices.Insert(all, 0, section{h.Text, strings.Join(lines[h.Line:], "")})
			lines = lines[:h.Line-1]
		}
	}
	return all, nil
}

// prose returns what a part adds to the text of its section.
func prose(p markdown.Part) string {
	switch {
	case p.Kind == markdown.Code, p.Kind == markdown.Comment:
		return "\n"
	case p.Kind == markdown.Tag && unread.MatchString(p.Text):
		return ""
	case p.Kind == markdown.Link, p.Before == "**":
		return p.Text
	}
	return p.Source()
}

// Tasks returns the numbered tasks of a page below docs. root is the root of the repository.
func Tasks(root, page string) (all []Passage, err error) {
	sections, err := readSections(root, page)
	for _, s := range sections {
		before, _, _ := strings.Cut(s.heading, ". ")
		if number, err := strconv.Atoi(before); err == nil {
			all = append(all, Passage{Place: page, Text: s.heading, Task: number, Body: s.body, Confessions: confessions(s.body)})
		}
	}
	return all, err
}

// Sentences returns the sentences and rows of a page, from the heading from up to the heading until.
// An empty until means the end of the page.
func Sentences(root, page, from, until string) (all []Passage, err error) {
	sections, err := readSections(root, page)
	if err != nil {
		return nil, err
	}
	find := func(heading string) int {
		return slices.IndexFunc(sections, func(s section) bool { return s.heading == heading })
	}
	first, end := find(from), find(until)
	if until == "" {
		end = len(sections)
	}
	if first < 0 || end < first {
		return nil, fmt.Errorf("docs/%s must have the heading %q, and later %q", page, from, until)
	}
	var shared string
	if i := find(untestedHeading); i >= 0 {
		shared = plain.OneLine(sections[i].body)
	}
	for _, s := range sections[first:end] {
		if s.heading == untestedHeading {
			continue
		}
		confessed := confessions(s.body) + "\n" + shared
		for _, block := range blocks(s.body) {
			for _, text := range split(block) {
				all = append(all, Passage{Place: page + ": " + s.heading, Text: text, Confessions: confessed})
			}
		}
	}
	return all, nil
}

// blocks returns the paragraphs, lists and tables of a text.
func blocks(text string) []string {
	all := slicesx.Map(strings.Split(text, "\n\n"), strings.TrimSpace)
	return slicesx.Filter(all, func(block string) bool { return block != "" })
}

// split returns the rows of a table, without its head, or the sentences of any other block.
func split(block string) (all []string) {
	if strings.HasPrefix(block, "|") {
		return strings.Split(block, "\n")[2:]
	}
	for item := range strings.SplitSeq(strings.TrimPrefix(block, "- "), "\n- ") {
		all = append(all, strings.Split(sentenceEnd.ReplaceAllString(plain.OneLine(item), "$1\n$2"), "\n")...)
	}
	return all
}

// confessions returns the blocks that say what is not tested, and any list or table that such a block announces.
func confessions(text string) string {
	var all []string
	announced := false
	for _, block := range blocks(text) {
		block = plain.OneLine(block)
		confesses := confession.MatchString(block)
		if confesses || announced {
			all = append(all, block)
		}
		announced = confesses && strings.HasSuffix(block, ":")
	}
	return strings.Join(all, "\n")
}
