package change

import (
	"cmp"
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"

	"zeyrho/harness/util/markdown"
)

// listing is a declaration that a page quotes.
type listing struct {
	file, name string
	section    string // the page and its anchor
	text       string // the block that follows the directive
}

var (
	directive = regexp.MustCompile(`^<!-- code: (\S+) ([\w. ]+)`)
	signature = regexp.MustCompile(`^func (?:\(\w+ \*?(\w+).*?\) )?(\w+)`)
	unnamed   = regexp.MustCompile(`\]\([^)]*\)|[^\pL\pN _-]`)
	pageStep  = regexp.MustCompile(`\d\d`)
)

// Sections returns where the pages teach what has changed, or nil if they do not. The first is about the changed
// function that is nearest to function, or about one that uses it. A second is about a function that the changed lines call.
func (c Change) Sections(function string) []string {
	if len(c.parts) == 0 {
		return nil
	}
	parts := slices.Clone(c.parts)
	slices.SortStableFunc(parts, func(a, b part) int { return cmp.Compare(c.nearness(b, function), c.nearness(a, function)) })
	all := c.listings()
	for _, p := range parts {
		own := sectionOf(all, p)
		user := c.neighbourOf(all, p, func(d declaration) bool { return mentions(d.lines, p.declaration) })
		called := c.neighbourOf(all, p, func(d declaration) bool { return d.name != p.name && mentions(p.differing, d) })
		if found := slices.DeleteFunc([]string{cmp.Or(own, user, importerOf(all, p)), called}, isEmpty); len(found) > 0 {
			return slices.Compact(found)
		}
	}
	return nil
}

func isEmpty(s string) bool { return s == "" }

// sectionOf returns the section that quotes p. Of several, it prefers one that shows a line which differs.
func sectionOf(all []listing, p part) (section string) {
	for _, l := range all {
		if l.file != p.file || l.name != p.name {
			continue
		}
		isShown := func(shown line) bool { return len(shown.tokens) > 1 && slices.ContainsFunc(p.differing, shown.equals) }
		if slices.ContainsFunc(linesOf(l.text, 1), isShown) {
			return l.section
		}
		section = cmp.Or(section, l.section)
	}
	return section
}

// importerOf returns the first section that quotes another package's use of p, or "".
func importerOf(all []listing, p part) string {
	use := regexp.MustCompile(`\b` + regexp.QuoteMeta(p.qualifiedName()) + `\b`)
	return firstSection(all, func(l listing) bool { return use.MatchString(l.text) })
}

// neighbourOf returns the first section that quotes a wanted neighbour of p, or "".
func (c Change) neighbourOf(all []listing, p part, wanted func(declaration) bool) string {
	return firstSection(all, func(l listing) bool {
		return slices.ContainsFunc(c.neighbours, func(d declaration) bool {
			return d.dir() == p.dir() && d.file == l.file && d.name == l.name && wanted(d)
		})
	})
}

func firstSection(all []listing, wanted func(listing) bool) string {
	if i := slices.IndexFunc(all, wanted); i >= 0 {
		return all[i].section
	}
	return ""
}

// listings returns what the steps' pages quote. The walks in docs/inside come first, unless they belong to a later step.
func (c Change) listings() (all []listing) {
	files := os.DirFS(c.root)
	walks, _ := fs.Glob(files, "docs/inside/*.md") // the patterns are valid
	labs, _ := fs.Glob(files, "steps/*/*.md")
	optionalLabs, _ := fs.Glob(files, "steps/0*/*/README.md")
	var later []listing
	for _, page := range slices.Concat(walks, labs, optionalLabs) {
		text, _ := fs.ReadFile(files, page) // a link is no reason to fail
		if pageStep.FindString(page) > c.step {
			later = append(later, listingsIn(page, string(text))...)
		} else {
			all = append(all, listingsIn(page, string(text))...)
		}
	}
	return append(all, later...)
}

// listingsIn returns a page's listings. Those of its plays come last.
func listingsIn(page, text string) (all []listing) {
	section, block := page, "" // the latest
	var open []listing         // those whose block is still to come
	var played []listing
	var previous markdown.Part
	for _, part := range markdown.Scan(text) {
		switch quoted := directive.FindStringSubmatch(part.Text); {
		case part.Kind == markdown.Heading:
			section = page + "#" + Anchor(part.Text)
		case part.Kind == markdown.Code:
			block = part.Text
			for _, l := range open {
				l.text = block
				all = append(all, l)
			}
			open = nil
		case previous.Text == "<sup>" && strings.HasPrefix(part.Text, "steps/"): // below a play's listing, which has no directive
			played = append(played, listing{file: part.Text, name: functionIn(block), section: section, text: block})
		case quoted != nil:
			for name := range strings.FieldsSeq(quoted[2]) { // an option such as nodoc matches no declaration
				open = append(open, listing{file: quoted[1], name: name, section: section})
			}
		}
		previous = part
	}
	return append(all, played...)
}

// Anchor returns the name by which a link leads to a heading of Markdown.
func Anchor(title string) string {
	return strings.ReplaceAll(strings.ToLower(unnamed.ReplaceAllString(title, "")), " ", "-")
}

// functionIn returns the name of the function with which a block begins, as a directive would give it, or "".
func functionIn(block string) string {
	m := signature.FindStringSubmatch(strings.TrimSpace(block))
	if m == nil {
		return ""
	}
	return strings.TrimPrefix(m[1]+"."+m[2], ".")
}
