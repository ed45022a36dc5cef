package main

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"zeyrho/harness/util/markdown"
)

// A directive is an HTML comment on the line before a fenced block: invisible
// to readers, here and on the site. Its first line is "verb: argument" or just
// "verb"; further lines are options, "name: value".
type directive struct {
	verb    string
	arg     string
	options map[string]string
	diff    string // of an edit that has its diff inside the comment
}

func (d directive) String() string { return strings.TrimSuffix(d.verb+": "+d.arg, ": ") }

// A block is a fenced block of a page, or all that stands between the two comments of a play, a puzzle or an edit.
type block struct {
	line      int    // line number of its opening fence, from 1
	info      string // the word after the fence: its language
	indent    string // before the fence, and before each line of the body
	body      []string
	from, to  int // the body's place in page.lines
	directive *directive
}

// is reports whether b has a directive with this verb.
func (b block) is(verb string) bool { return b.directive != nil && b.directive.verb == verb }

// needsARun reports whether only a program can tell what b should hold.
func (b block) needsARun() bool {
	return b.directive != nil && !b.is("code") && !b.is("edit") && !b.is("python") && !b.is("sketch")
}

// isTyped reports whether b holds something that a reader types, and that later blocks may build on.
func (b block) isTyped() bool { return b.is("run") || b.is("shell") || b.is("try") || b.is("piece") }

// A page is a Markdown file, cut into lines.
type page struct {
	path   string // path from the root, with slashes
	lines  []string
	blocks []block
	parts  []markdown.Part // those outside its blocks
}

var (
	option = regexp.MustCompile(`^([a-z]+)(?::\s*(.*))?$`)

	stillBegins = regexp.MustCompile(`^<!-- (play|puzzle): (\S+) -->$`)
	editBegins  = regexp.MustCompile(`(?s)^<!-- edit: (\S+)\n(.*\n)-->`)
)

// verbs lists the directives, and options lists what may follow a directive's first line.
var verbs, options = []string{"code", "edit", "python", "run", "shell", "judge", "sketch", "piece", "try"}, []string{"mask", "exit", "server", "only", "store", "above", "launch", "unfinished"}

// parsePage finds the blocks of a page and their directives.
func parsePage(path, text string) (*page, error) {
	p := &page{path: path, lines: strings.Split(text, "\n")}
	end := 0 // the last line of the latest block
	for _, part := range markdown.Scan(text) {
		var b block
		var err error
		switch still := stillBegins.FindStringSubmatch(p.lines[part.Line-1]); {
		case part.Line <= end:
			continue
		case still != nil:
			b, err = p.still(part.Line, directive{verb: still[1], arg: still[2]})
		case editBegins.MatchString(part.Source()):
			m := editBegins.FindStringSubmatch(part.Source())
			b, err = p.still(part.Line+strings.Count(m[0], "\n"), directive{verb: "edit", arg: m[1], diff: m[2]})
		case part.Kind == markdown.Code:
			b, err = p.fenced(part)
		default:
			p.parts = append(p.parts, part)
			continue
		}
		if err != nil {
			return nil, fmt.Errorf("%s:%d: %w", path, part.Line, err)
		}
		p.blocks = append(p.blocks, b)
		end = b.to + 1
	}
	return p, nil
}

// still returns the block of the play, puzzle or edit whose opening comment ends at a line.
func (p *page) still(line int, d directive) (block, error) {
	end := "<!-- /" + d.verb + " -->"
	length := slices.Index(p.lines[line:], end)
	if length < 0 {
		return block{}, fmt.Errorf("the %s lacks its %s", d.verb, end)
	}
	return block{line: line, from: line, to: line + length, body: p.lines[line : line+length], directive: &d}, nil
}

// fenced returns the block for some code.
func (p *page) fenced(code markdown.Part) (b block, err error) {
	if code.After == "" {
		return b, errors.New("the block is never closed")
	}
	b = block{line: code.Line, info: code.Language, from: code.Line, to: code.Line + strings.Count(code.Text, "\n")}
	b.indent = code.Before[:strings.IndexAny(code.Before, "`~")]
	for _, line := range p.lines[b.from:b.to] {
		b.body = append(b.body, strings.TrimPrefix(line, b.indent))
	}
	b.directive, err = p.directiveAbove(code.Line - 1)
	return b, err
}

// directiveAbove parses the comment that ends before line i, with only white space in between. It
// returns nil if there is none, or if the comment is not shaped like a directive.
func (p *page) directiveAbove(i int) (*directive, error) {
	above, ends := strings.CutSuffix(strings.TrimSpace(strings.Join(p.lines[:i], "\n")), "-->")
	_, comment, begins := strings.CutLast(above, "<!--")
	if !ends || !begins {
		return nil, nil
	}
	return parseDirective(strings.TrimSpace(comment))
}

func parseDirective(text string) (*directive, error) {
	var d *directive
	for line := range strings.Lines(text) {
		m := option.FindStringSubmatch(strings.TrimSpace(line))
		switch {
		case m == nil && d == nil:
			return nil, nil // a remark
		case m == nil:
			return nil, fmt.Errorf("directive: %q is not an option", strings.TrimSpace(line))
		case d == nil:
			d = &directive{verb: m[1], arg: m[2], options: map[string]string{}}
		case !slices.Contains(options, m[1]):
			return nil, fmt.Errorf("directive: no option %q", m[1])
		default:
			d.options[m[1]] = m[2]
		}
	}
	switch {
	case !slices.Contains(verbs, d.verb):
		return nil, fmt.Errorf("no directive %q; there are %s", d.verb, strings.Join(verbs, ", "))
	case d.arg == "" && !slices.Contains([]string{"run", "sketch", "try"}, d.verb):
		return nil, fmt.Errorf("directive %s needs an argument", d.verb)
	}
	return d, nil
}

// with returns the page's text with the bodies of some blocks replaced; bodies is keyed by block
// index. Everything else stays as it is.
func (p *page) with(bodies map[int][]string) string {
	lines := slices.Clone(p.lines)
	for _, i := range slices.Backward(slices.Sorted(maps.Keys(bodies))) { // so that no block moves before its turn
		b, body := p.blocks[i], slices.Clone(bodies[i])
		for j, line := range body {
			if line != "" {
				body[j] = b.indent + line
			}
		}
		lines = slices.Replace(lines, b.from, b.to, body...)
	}
	return strings.Join(lines, "\n")
}
