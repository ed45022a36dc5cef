package markdown

import (
	"strings"

	"github.com/yuin/goldmark/ast"
)

// scanner turns goldmark's tree into parts. A node knows where it begins, but not where it ends.
type scanner struct {
	page   string
	source []byte // the same
	parts  []Part
}

// add records the part page[start:end], whose text is page[from:to].
func (s *scanner) add(p Part, start, from, to, end int) {
	p.start = start
	p.Line = 1 + strings.Count(s.page[:start], "\n")
	p.Before, p.Text, p.After = s.page[start:from], s.page[from:to], s.page[to:end]
	s.parts = append(s.parts, p)
}

// lineAt returns the bounds of the line that holds an offset, with its line ending.
func (s *scanner) lineAt(offset int) (start, end int) {
	start = strings.LastIndexByte(s.page[:offset], '\n') + 1
	line, _, _ := strings.Cut(s.page[start:], "\n")
	return start, min(start+len(line)+1, len(s.page))
}

// blocks adds the parts in the blocks of parent.
func (s *scanner) blocks(parent ast.Node) {
	for n := parent.FirstChild(); n != nil; n = n.NextSibling() {
		start, end := s.lineAt(max(n.Pos(), 0))
		from, to := end, end
		if lines := n.Lines(); lines.Len() > 0 {
			from, to = lines.At(0).Start, lines.At(lines.Len()-1).Stop
		}

		switch n := n.(type) {
		case *ast.FencedCodeBlock:
			fence := s.page[n.Pos() : n.Pos()+len("```")]
			_, closed := s.lineAt(to)
			if !strings.Contains(s.page[to:closed], fence) {
				closed = to
			}
			s.add(Part{Kind: Code, Language: string(n.Language(s.source))}, start, end, to, closed)
		case *ast.HTMLBlock:
			if n.HasClosure() {
				to = n.ClosureLine.Stop
			}
			s.add(Part{Kind: Comment}, start, from, to, to)
		case *ast.Heading:
			s.add(Part{Kind: Heading}, start, from, to, end)
			s.inlines(n, from, to)
		case *ast.Paragraph, *ast.TextBlock:
			s.inlines(n, from, to)
		default:
			s.blocks(n)
		}
	}
}

// inlines adds the parts in the text of parent, which is page[from:to]. Each ends where the next node begins.
func (s *scanner) inlines(parent ast.Node, from, to int) {
	for n := parent.FirstChild(); n != nil; n = n.NextSibling() {
		start, end := max(n.Pos(), from), to
		if next := n.NextSibling(); next != nil {
			end = next.Pos()
		}

		switch n := n.(type) {
		case *ast.Link:
			s.link(n, n.Destination, start, end)
		case *ast.Image:
			s.link(n, n.Destination, start, end)
		case *ast.Emphasis:
			from, to := start+n.Level, max(end-n.Level, start+n.Level)
			s.add(Part{Kind: Emphasis}, start, from, to, to+n.Level)
			s.inlines(n, from, to)
		case *ast.RawHTML:
			s.add(Part{Kind: Tag}, start, start, end, end)
		}
	}
}

// link adds the link or picture page[start:end], and the parts in its text.
func (s *scanner) link(n ast.Node, target []byte, start, end int) {
	source := s.page[start:end]
	from := start + strings.Index(source, "[") + 1
	to := start + max(strings.LastIndex(source, "]("), strings.LastIndex(source, "]["))
	if to < from { // it is just [text]
		to = end - len("]")
	}
	s.add(Part{Kind: Link, Target: string(target)}, start, from, to, end)
	s.inlines(n, from, to)
}
