package main

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"zeyrho/harness/site/play"
	"zeyrho/harness/site/puzzle"
)

// still returns what a play directive names, and checks its pictures.
func (c *checker) still(ctx context.Context, p *page, b block) ([]string, error) {
	written, err := play.Read(c.root, b.directive.arg)
	if err != nil {
		return nil, err
	}
	still, err := written.Still(ctx, c.root, p.path)
	if err != nil {
		return nil, err
	}
	c.checkPictures(p, b.line, still.Pictures)
	return still.Markdown, nil
}

// puzzle returns what a puzzle directive names, and checks its pictures.
func (c *checker) puzzle(p *page, b block) (markdown []string, err error) {
	for _, box := range puzzle.RuleBoxes {
		if box.Name == b.directive.arg {
			markdown, pictures, err := box.Still(c.root)
			c.checkPictures(p, b.line, pictures)
			return markdown, err
		}
	}
	if c.puzzles == nil {
		if c.puzzles, err = puzzle.Play(c.root); err != nil {
			return nil, err
		}
	}
	i := slices.IndexFunc(c.puzzles, func(played puzzle.Played) bool { return played.Name == b.directive.arg })
	if i < 0 {
		return nil, fmt.Errorf("there is no puzzle %s in harness/site/puzzle/puzzles", b.directive.arg)
	}
	markdown, pictures, err := c.puzzles[i].Still()
	c.checkPictures(p, b.line, pictures)
	return markdown, err
}

var drawn = regexp.MustCompile(`^<!--\s*drawn:\s*(.*?)\s*-->$`)

// drawings returns a block for each picture that a program draws. A line "<!-- drawn: command -->"
// precedes the picture's line. The block's body is the picture's path from the root, if there is one.
func (p *page) drawings() (blocks []block) {
	links := p.links()
	for i, line := range p.lines {
		m := drawn.FindStringSubmatch(line)
		if m == nil {
			continue
		}
		b := block{line: i + 1, directive: &directive{verb: "drawn", arg: m[1]}}
		if at := slices.IndexFunc(links, func(l link) bool { return l.line == b.line+1 }); at >= 0 {
			b.body = []string{path.Join(path.Dir(p.path), links[at].target)}
		}
		blocks = append(blocks, b)
	}
	return blocks
}

// checkDrawing checks that a picture's file holds the output of its command.
func (c *checker) checkDrawing(ctx context.Context, s *stage, p *page, b block) {
	if len(b.body) == 0 {
		c.report(p, b.line, "no picture follows on the next line")
		return
	}
	want, status, err := s.bash(ctx, b.directive.arg)
	if err != nil || status != 0 {
		c.report(p, b.line, "%s: exit status %d, %v\n%s", b.directive.arg, status, err, strings.Join(want, "\n"))
		return
	}
	c.checkPictures(p, b.line, map[string][]byte{b.body[0]: []byte(strings.Join(want, "\n") + "\n")})
}

// checkPictures checks that files hold what a program has drawn. The pictures are keyed by their paths from the root.
func (c *checker) checkPictures(p *page, line int, pictures map[string][]byte) {
	for _, name := range slices.Sorted(maps.Keys(pictures)) {
		file := filepath.Join(c.root, filepath.FromSlash(name))
		got, _ := os.ReadFile(file) // a missing file differs
		switch {
		case bytes.Equal(got, pictures[name]):
		case !c.refresh:
			c.reportOld(p, line, "%s is not what the command draws", name)
		default:
			if err := os.WriteFile(file, pictures[name], 0o644); err != nil {
				c.report(p, line, "%v", err)
			}
			c.changed = append(c.changed, name)
		}
	}
}
