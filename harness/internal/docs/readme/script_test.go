package readme_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

// cue is something that a page has its reader do: an action from a comment, or a block to type.
type cue struct {
	line   int // on the page
	action string
	block  []command
}

// command is a line to type.
type command struct {
	terminal string // "" means the current one
	text     string
	answer   string // the first line that the page shows after it, if any
}

var (
	blockOrComment = regexp.MustCompile("(?ms)^```(\\w*)\n(.*?)^```$|^<!-- Reader: ([^\n]*) -->$")
	prompted       = regexp.MustCompile(`^(?:\$|(\d?)>) (.*)$`)
)

// scriptOf returns the cues of a page, in order.
func scriptOf(page string) (script []cue) {
	for _, at := range blockOrComment.FindAllStringIndex(page, -1) {
		line := 1 + strings.Count(page[:at[0]], "\n")
		m := blockOrComment.FindStringSubmatch(page[at[0]:at[1]])
		language, body, actions := m[1], m[2], m[3]
		if actions != "" {
			for action := range strings.SplitSeq(actions, "; ") {
				script = append(script, cue{line: line, action: action})
			}
		} else if block := commandsOf(language, body); block != nil {
			script = append(script, cue{line: line, block: block})
		}
	}
	return script
}

func commandsOf(language, body string) (block []command) {
	answered := true
	for line := range strings.SplitSeq(strings.TrimSuffix(body, "\n"), "\n") {
		m := prompted.FindStringSubmatch(line)
		switch {
		case language == "sh":
			block = append(block, command{text: line})
		case line == "", strings.HasPrefix(strings.TrimPrefix(line, "> "), "#"):
		case m != nil:
			block = append(block, command{terminal: m[1], text: m[2]})
			answered = false
		case !answered:
			// Chapter 08 shows the answers at both isolation levels, with the default first.
			block[len(block)-1].answer = strings.TrimPrefix(line, "serializable: ")
			answered = true
		}
	}
	return block
}

func TestAPageIsReadAsAScript(t *testing.T) {
	page := "Text.\n\n```sh\nmake run-1\n```\n\n<!-- Reader: terminal 2; sees a;b -->\n\n" +
		"```go\nx := 1\n```\n\n```console\n> # a remark\n> get a\n\"1\"\nmore\n2> abort\n$ ls\nfile\n```\n"
	assert.Equal(t, []cue{
		{line: 3, block: []command{{text: "make run-1"}}},
		{line: 7, action: "terminal 2"},
		{line: 7, action: "sees a;b"},
		{line: 13, block: []command{{text: "get a", answer: `"1"`}, {terminal: "2", text: "abort"}, {text: "ls", answer: "file"}}},
	}, scriptOf(page))
}
