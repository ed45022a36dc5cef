package site

import (
	"errors"
	"fmt"
	"regexp"

	"zeyrho/harness/site/puzzle"
)

// stillBox matches the name of a box for a rule, and then all that stands in for it.
var stillBox = regexp.MustCompile(`(?ms)^<!-- puzzle: (\S+-rule) -->\n(.*?)^<!-- /puzzle -->$`)

// stillPuzzle matches a puzzle's name, and then its picture and its goal. The fold with the answer follows.
var stillPuzzle = regexp.MustCompile(`(?m)^<!-- puzzle: (\S+) -->\n(.+\n\n.+\n)`)

// firstPuzzle is the element of the home page's puzzle. Its board suggests a first move, and shows these links after a win.
const firstPuzzle = `<div class="puzzle" data-puzzle="$1" data-guided="" markdown="1">

$2
<p slot="onward" markdown="1">[Start the course with chapter 01](01-map.md), or [play the next puzzle](puzzles.md#two-leaders).</p>

</div>
`

// embedPuzzles wraps each puzzle's picture and goal in an element, in whose place board.js draws a board.
func embedPuzzles(page, text string) string {
	if !stillPuzzle.MatchString(text) {
		return text
	}
	text = stillBox.ReplaceAllString(text, "<div data-rule=\"$1\" markdown=\"1\">\n\n$2\n</div>\n")
	element := "<div class=\"puzzle\" data-puzzle=\"$1\" markdown=\"1\">\n\n$2\n</div>\n"
	if page == "index.md" {
		element = firstPuzzle
	}
	text = stillPuzzle.ReplaceAllString(text, element)
	return fmt.Sprintf("%s\n<script src=%q></script>\n", text, relative(page, "assets/board.js"))
}

// writeBoard writes the boards' scripts, if the documents have puzzles.
func (s *Site) writeBoard() error {
	if _, err := s.read("docs/puzzles.md"); err != nil {
		return nil
	}
	board, engine, err := puzzle.Scripts(s.Root)
	if err != nil {
		return err
	}
	return errors.Join(s.put("assets/board.js", board), s.put("assets/board-engine.js", engine))
}
