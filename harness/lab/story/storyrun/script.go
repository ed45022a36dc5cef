package storyrun

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"zeyrho/steps/support/saved"
)

// HarmMark begins a Detail in which a sandbox says that a client has been hurt.
const HarmMark = "✗ "

// quoted is the pattern of a key or a value in quotes.
const quoted = `"(?:[^"\\]|\\.)*"`

// NobodyHurt is a line of a script. After it, whatever has a HarmMark fails the story.
const NobodyHurt = "nobody may be hurt"

var (
	request = regexp.MustCompile(`^([\p{Lu}\p{Lo}][\pL\pN_-]*):\s+(\S.*)`)

	// In a script, a client's name may lack its capital, and its colon the space.
	typedRequest = regexp.MustCompile(`^(\pL[\pL\pN_-]*)\s*:\s*(\S.*)`)
	expectation  = regexp.MustCompile(`^(\pL[\pL\pN_-]*)\s+hears\s+(.+)`)
	nodeName     = regexp.MustCompile(`^[nN]\d+$`)
	quotedWord   = regexp.MustCompile(`^([^\s\pZ"]+=)?(` + quoted + `|“[^”]*”)`) // "a b", or a scan's k="a b"
	quotedOrOr   = regexp.MustCompile(quoted + `|“[^”]*”| or `)
)

// ReadScript reads a story's file; see story.Scripts. If it fails, the title is still set.
func ReadScript(file string) (about About, lines []Event, err error) {
	about.Title = file
	text, err := saved.ReadFile(file)
	if err != nil {
		return about, nil, err
	}
	fields := map[string]*string{
		"Title": &about.Title, "Rule": &about.Rule, "Function": &about.Function,
		"Read": &about.Read, "Without": &about.Without,
	}
	all := strings.Split(strings.TrimSpace(string(text)), "\n")
	for i, line := range all {
		if strings.TrimSpace(line) == "" {
			lines = ParseScript(all[i:])
			break
		}
		name, value, _ := strings.Cut(line, ":")
		name = capitalised(strings.ToLower(strings.TrimSpace(name)))
		if fields[name] == nil {
			return about, nil, fmt.Errorf("%s:%d: a script begins with “Title: …” and an empty line, and not with %.60q", file, i+1, line)
		}
		*fields[name] = strings.TrimSpace(value)
	}
	if len(Only(lines, Move)) == 0 {
		return about, nil, fmt.Errorf("%s has no moves", file)
	}
	return about, lines, nil
}

// Words splits a line at white space of any kind. A word in quotes keeps its spaces and its quotes.
func Words(line string) (words []string) {
	for line = strings.TrimSpace(line); line != ""; {
		end := len(quotedWord.FindString(line))
		if rest := strings.IndexFunc(line[end:], unicode.IsSpace); rest >= 0 {
			end += rest
		} else {
			end = len(line)
		}
		words = append(words, line[:end])
		line = strings.TrimSpace(line[end:])
	}
	return words
}

// Answers splits what follows "hears" at each "or" that is not part of a value.
func Answers(text string) (answers []string) {
	begin := 0
	for _, at := range quotedOrOr.FindAllStringIndex(text, -1) {
		if text[at[0]] == ' ' {
			answers, begin = append(answers, text[begin:at[0]]), at[1]
		}
	}
	return append(answers, text[begin:])
}

// Unquoted removes the quotes that the shell would remove from a request.
func Unquoted(words []string) []string {
	if !slices.Contains([]string{"put", "get", "delete"}, words[0]) {
		return words
	}
	words = slices.Clone(words)
	for i, word := range words {
		if text, err := strconv.Unquote(word); err == nil && word[0] == '"' {
			words[i] = text
		}
	}
	return words
}

// ParseScript turns the lines below a script's first paragraph into the events that they ask for:
// a Narration, a Move, a Direction, or a Right with the answers that a client must hear.
func ParseScript(lines []string) (events []Event) {
	continues := false // whether the previous line was narration
	clients := map[string]bool{}
	for _, line := range lines {
		narration, narrates := strings.CutPrefix(strings.TrimSpace(line), "#")
		line = tidy(line)
		direction, directs := strings.CutPrefix(line, "picture ")
		expects := expectation.FindStringSubmatch(line)
		switch {
		case narrates && continues:
			events[len(events)-1].Text += " " + strings.TrimSpace(narration)
		case narrates:
			events = append(events, Event{Kind: Narration, Text: strings.TrimSpace(narration)})
		case directs:
			events = append(events, Event{Kind: Direction, Text: direction})
		case expects != nil && (expects[1] == capitalised(expects[1]) || clients[capitalised(expects[1])]): // not "put hears ok"
			events = append(events, Event{Kind: Right, Client: capitalised(expects[1]), Text: expects[2]})
		case line != "":
			client, _ := SplitRequest(line)
			clients[client] = true
			events = append(events, Event{Kind: Move, Text: line})
		}
		continues = narrates
	}
	return events
}

// tidy turns "bob:Get seat" into "Bob: get seat", and leaves one plain space between the Words.
func tidy(line string) string {
	line = strings.Join(Words(line), " ")
	m := typedRequest.FindStringSubmatch(line)
	if m == nil || nodeName.MatchString(m[1]) {
		return line
	}
	verb, _, _ := strings.Cut(m[2], " ")
	return capitalised(m[1]) + ": " + strings.ToLower(verb) + m[2][len(verb):]
}

func capitalised(word string) string {
	_, size := utf8.DecodeRuneInString(word)
	return strings.ToUpper(word[:size]) + word[size:]
}

// SplitRequest returns the client that makes a move, if any, and the rest.
func SplitRequest(move string) (client, rest string) {
	if m := request.FindStringSubmatch(move); m != nil && !nodeName.MatchString(m[1]) {
		return m[1], m[2]
	}
	return "", move
}
