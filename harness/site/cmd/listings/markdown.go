package main

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// A directive is an HTML comment on the line before a fenced block: invisible
// to readers, here and on the site. Its first line is "verb: argument" or just
// "verb"; further lines are options, "name: value".
type directive struct {
	verb    string
	arg     string
	options map[string]string
}

func (d directive) String() string { return strings.TrimSuffix(d.verb+": "+d.arg, ": ") }

// A block is a fenced block of a page, or all that stands between the two comments of a play or a puzzle.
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
}

var (
	fence  = regexp.MustCompile("^([ \t]*)(`{3,}|~{3,})[ \t]*([^` ]*)[^`]*$")
	option = regexp.MustCompile(`^([a-z]+)(?::\s*(.*))?$`)

	stillBegins = regexp.MustCompile(`^<!-- (play|puzzle): (\S+) -->$`)
)

// verbs lists the directives, and options lists what may follow a directive's first line.
var verbs, options = []string{"code", "edit", "python", "story", "run", "shell", "judge", "sketch", "piece", "try"}, []string{"mask", "exit", "server", "only", "store", "above", "launch", "unfinished"}

// parsePage finds the blocks of a page and their directives.
func parsePage(path, text string) (*page, error) {
	p := &page{path: path, lines: strings.Split(text, "\n")}
	for i := 0; i < len(p.lines); i++ {
		if m := stillBegins.FindStringSubmatch(p.lines[i]); m != nil {
			end := "<!-- /" + m[1] + " -->"
			length := slices.Index(p.lines[i+1:], end)
			if length < 0 {
				return nil, fmt.Errorf("%s:%d: the %s lacks its %s", path, i+1, m[1], end)
			}
			b := block{line: i + 1, from: i + 1, to: i + 1 + length, directive: &directive{verb: m[1], arg: m[2]}}
			b.body = p.lines[b.from:b.to]
			p.blocks = append(p.blocks, b)
			i = b.to
			continue
		}
		m := fence.FindStringSubmatch(p.lines[i])
		if m == nil {
			continue
		}
		b := block{line: i + 1, info: m[3], indent: m[1], from: i + 1}
		b.to = b.from
		for b.to < len(p.lines) && !closes(p.lines[b.to], m[2]) {
			b.body = append(b.body, strings.TrimPrefix(p.lines[b.to], b.indent))
			b.to++
		}
		if b.to == len(p.lines) {
			return nil, fmt.Errorf("%s:%d: the block is never closed", path, b.line)
		}
		var err error
		if b.directive, err = p.directiveAbove(i); err != nil {
			return nil, fmt.Errorf("%s:%d: %w", path, b.line, err)
		}
		p.blocks = append(p.blocks, b)
		i = b.to
	}
	return p, nil
}

// closes reports whether line ends the block that the fence opening began.
func closes(line, opening string) bool {
	line = strings.TrimSpace(line)
	return len(line) >= len(opening) && strings.Trim(line, opening[:1]) == ""
}

// directiveAbove parses the comment that ends before line i, with only white space in between. It
// returns nil if there is none, or if the comment is not shaped like a directive.
func (p *page) directiveAbove(i int) (*directive, error) {
	above, ends := strings.CutSuffix(strings.TrimSpace(strings.Join(p.lines[:i], "\n")), "-->")
	start := strings.LastIndex(above, "<!--")
	if !ends || start < 0 {
		return nil, nil
	}
	return parseDirective(strings.TrimSpace(above[start+len("<!--"):]))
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
