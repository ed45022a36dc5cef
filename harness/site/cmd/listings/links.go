package main

import (
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"zeyrho/harness/lab/change"
	"zeyrho/harness/util/markdown"
	"zeyrho/steps/support/saved"
)

var (
	inlineCode = regexp.MustCompile("`+[^`]+`+")
	tagTarget  = regexp.MustCompile(`(?:src|srcset|href)="([^"]+)"`)
	scheme     = regexp.MustCompile(`^[a-z][a-z0-9+.-]*:`)
	// plainAnchor matches the anchors that are the same on the site and on the repository's own pages.
	// For any other heading, the two follow different rules.
	plainAnchor = regexp.MustCompile(`^[a-z0-9_]+(-[a-z0-9_]+)*$`)
)

// prose returns a page without its blocks, line by line.
func (p *page) prose() []string {
	lines := slices.Clone(p.lines)
	for _, b := range p.blocks {
		clear(lines[b.from-1 : b.to+1])
	}
	return lines
}

// A link is a link or a picture, in Markdown or in HTML.
type link struct {
	line   int
	target string
}

// links returns the links of a page.
func (p *page) links() (found []link) {
	for _, part := range p.parts {
		switch part.Kind {
		case markdown.Link:
			found = append(found, link{part.Line, part.Target})
		case markdown.Tag:
			for _, m := range tagTarget.FindAllStringSubmatch(part.Text, -1) {
				found = append(found, link{part.Line, m[1]})
			}
		}
	}
	return found
}

// hasAnchor reports whether a page has an anchor, and a plain one. Where no heading can be, as in a table, it is in HTML.
func (p *page) hasAnchor(name string) bool {
	return plainAnchor.MatchString(name) && slices.ContainsFunc(p.parts, func(part markdown.Part) bool {
		isHeading := part.Kind == markdown.Heading && change.Anchor(part.Text) == name
		return isHeading || part.Text == `<a id="`+name+`">`
	})
}

// checkLinks checks that the links of a page lead somewhere in the repository,
// and that the site's navigation leads to it.
func (c *checker) checkLinks(p *page) {
	for _, l := range p.links() {
		if !scheme.MatchString(l.target) {
			c.checkLink(p, l.line, l.target)
		}
	}
	config, _ := saved.ReadFile(filepath.Join(c.root, "mkdocs.yml"))
	if name, ok := strings.CutPrefix(p.path, "docs/"); ok && !strings.Contains(string(config), " "+name+"\n") {
		c.report(p, 1, "the navigation in mkdocs.yml does not lead here")
	}
}

func (c *checker) checkLink(p *page, line int, target string) {
	file, anchor, _ := strings.Cut(target, "#")
	dest := p.path
	if file != "" {
		dest = path.Join(path.Dir(p.path), file)
	}
	text, err := saved.ReadFile(filepath.Join(c.root, filepath.FromSlash(dest)))
	switch {
	case strings.HasPrefix(dest, "../") || path.IsAbs(file):
		c.report(p, line, "the link to %s leads out of the repository", target)
	case os.IsNotExist(err):
		c.report(p, line, "dead link: there is no %s", dest)
	case anchor != "" && path.Ext(dest) == ".md":
		if other, err := parsePage(dest, string(text)); err == nil && !other.hasAnchor(anchor) {
			c.report(p, line, "dead link: %s has no heading #%s, or one that not every reader knows by that name: letters, digits and single blanks do", dest, anchor)
		}
	}
}
