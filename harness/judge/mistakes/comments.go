package mistakes

import (
	"path"
	"strings"

	"zeyrho/harness/util/plain"
)

// commentMark returns what begins a comment in a file. Only comments that end with their line count.
func commentMark(file string) string {
	switch path.Ext(file) {
	case ".py", ".sh":
		return "#"
	}
	return "//"
}

// isComment reports whether a line of a file holds a comment and nothing else.
func isComment(file, line string) bool {
	return strings.HasPrefix(strings.TrimSpace(line), commentMark(file))
}

// leadingComments counts the comments that lines begin with.
func leadingComments(file string, lines []string) (count int) {
	for count < len(lines) && isComment(file, lines[count]) {
		count++
	}
	return count
}

// codeOf returns a line of a file without its comment, and with one space between its words.
func codeOf(file, line string) string {
	line = plain.OneLine(line)
	mark := " " + commentMark(file)
	var quote byte // what ends the string that i is in; 0 outside strings
	for i := 0; i < len(line); i++ {
		switch c := line[i]; {
		case c == '\\' && quote != '`':
			i++
		case c == quote:
			quote = 0
		case quote != 0:
		case c == '"' || c == '\'' || c == '`':
			quote = c
		case strings.HasPrefix(line[i:], mark):
			return line[:i]
		}
	}
	return line
}
