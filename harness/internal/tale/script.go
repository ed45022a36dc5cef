package tale

import (
	"fmt"
	"regexp"
	"strings"

	"zeyrho/steps/01-map/saved"
)

var (
	request     = regexp.MustCompile(`^(\p{Lu}\pL*):\s+(\S.*)`)
	expectation = regexp.MustCompile(`^(\p{Lu}\pL*) hears (.+)`)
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
			return about, ParseScript(all[i:]), nil
		}
		name, value, _ := strings.Cut(line, ":")
		if fields[name] == nil {
			return about, nil, fmt.Errorf("%s: a script begins with “Title: …” and an empty line, and not with %q", file, line)
		}
		*fields[name] = strings.TrimSpace(value)
	}
	return about, nil, fmt.Errorf("%s has no moves", file)
}

// ParseScript turns the lines below a script's first paragraph into the events that they ask for:
// a Narration, a Move, a Direction, or a Right with the answers that a client must hear.
func ParseScript(lines []string) (events []Event) {
	continues := false // whether the previous line was narration
	for _, line := range lines {
		line = strings.TrimSpace(line)
		narration, narrates := strings.CutPrefix(line, "#")
		direction, directs := strings.CutPrefix(line, "picture ")
		expects := expectation.FindStringSubmatch(line)
		switch {
		case narrates && continues:
			events[len(events)-1].Text += " " + strings.TrimSpace(narration)
		case narrates:
			events = append(events, Event{Kind: Narration, Text: strings.TrimSpace(narration)})
		case directs:
			events = append(events, Event{Kind: Direction, Text: direction})
		case expects != nil:
			events = append(events, Event{Kind: Right, Client: expects[1], Text: expects[2]})
		case line != "":
			events = append(events, Event{Kind: Move, Text: line})
		}
		continues = narrates
	}
	return events
}

// SplitRequest returns the client that makes a move, if any, and the rest.
func SplitRequest(move string) (client, rest string) {
	if m := request.FindStringSubmatch(move); m != nil {
		return m[1], m[2]
	}
	return "", move
}
