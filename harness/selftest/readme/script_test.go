package readme_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

// cue is something that a page has its reader do: an action from a comment, or whatever a block asks for.
type cue struct {
	line   int // on the page
	action string

	language, body string
	file           string // the file that a diff changes
	instructions   string // what the page says in place of a diff that is inside its comment
}

// command is a line to type.
type command struct {
	terminal string // "" means the current one
	text     string
	answer   string // the lines that the page shows after it
}

const hiddenDiff = `^<!-- edit: (\S+)\n(.*?)^-->\n(.*?)^<!-- /edit -->$`

var (
	blockOrComment = regexp.MustCompile("(?ms)^(?:<!-- edit: (\\S+) -->\n)?```(\\w*)\n(.*?)^```$|^<!-- Reader: ([^\n]*) -->$|" + hiddenDiff)
	prompted       = regexp.MustCompile(`^(\d?|[A-Z][a-z]+)[$>] (.*)$`)
)

// scriptOf returns the cues of a page, in order.
func scriptOf(page string) (script []cue) {
	for _, at := range blockOrComment.FindAllStringIndex(page, -1) {
		line := 1 + strings.Count(page[:at[0]], "\n")
		m := blockOrComment.FindStringSubmatch(page[at[0]:at[1]])
		file, language, body, actions := m[1], m[2], m[3], m[4]
		switch {
		case actions != "":
			for action := range strings.SplitSeq(actions, "; ") {
				script = append(script, cue{line: line, action: action})
			}
		case m[5] != "":
			script = append(script, cue{line: line, language: "diff", file: m[5], body: m[6], instructions: m[7]})
		default:
			script = append(script, cue{line: line, language: language, body: body, file: file})
		}
	}
	return script
}

func commandsOf(language, body string) (block []command) {
	for line := range strings.SplitSeq(strings.TrimSuffix(body, "\n"), "\n") {
		m := prompted.FindStringSubmatch(line)
		switch {
		case language == "sh":
			block = append(block, command{text: line})
		case line == "", strings.HasPrefix(strings.TrimPrefix(line, "> "), "#"):
		case m != nil:
			block = append(block, command{terminal: m[1], text: m[2]})
		case block != nil:
			// Chapter 08 shows the answers at both isolation levels, with the default first.
			block[len(block)-1].answer += strings.TrimPrefix(line, "serializable: ") + "\n"
		}
	}
	return block
}

func TestAPageIsReadAsAScript(t *testing.T) {
	page := "Text.\n\n```sh\nmake run-1\n```\n\n<!-- Reader: terminal 2; sees a;b -->\n\n<!-- edit: a.go -->\n```diff\n-x\n```\n"
	assert.Equal(t, []cue{
		{line: 3, language: "sh", body: "make run-1\n"},
		{line: 7, action: "terminal 2"},
		{line: 7, action: "sees a;b"},
		{line: 9, language: "diff", body: "-x\n", file: "a.go"},
	}, scriptOf(page))

	page = "<!-- edit: a.go\n-x\n-->\nDelete:\n```go\nx\n```\n<!-- /edit -->\n"
	assert.Equal(t, []cue{{line: 1, language: "diff", body: "-x\n", file: "a.go", instructions: "Delete:\n```go\nx\n```\n"}}, scriptOf(page))
}

func TestPromptsSayWhatIsTypedWhere(t *testing.T) {
	assert.Empty(t, commandsOf("go", "x := 1\n"))
	assert.Equal(t, []command{
		{text: "get a", answer: "\"1\"\nmore\n"},
		{terminal: "2", text: "abort"},
		{terminal: "Alice", text: "ls", answer: "file\n"},
	}, commandsOf("console", "> # a remark\n> get a\n\"1\"\nmore\n2> abort\nAlice$ ls\nfile\n"))
}
