package storyrun

import (
	"fmt"
	"strconv"
	"strings"

	"zeyrho/harness/util/plain"
)

const width = 80

// Tell retells the story as its clients saw it. If it has failed, the rule and its section follow.
func (t Run) Tell() string {
	events := Only(t.Events, Narration, Move, Answer, Wrong, Impossible, Misread, Failure)
	text := fmt.Sprintf("“%s”\n\n%s", t.About.Title, Text(events))
	if t.Failed() && t.About.Rule != "" {
		text += "\n" + t.Lesson()
	}
	return text
}

// Lesson names the story's rule and the section that teaches it.
func (t Run) Lesson() string {
	if t.About.Rule == "" { // a story that a reader has saved
		return ""
	}
	if t.About.Read == "" {
		return Part("rule", t.About.Rule)
	}
	return Part("rule", t.About.Rule) + "read:  " + t.About.Read + "\n"
}

// Part returns a labelled part of what follows a story, in whole lines.
func Part(name, text string) string {
	return wrap(fmt.Sprintf("%-7s", name+":"), plain.Printable(text))
}

// Text puts events into words.
func Text(events []Event) string {
	var b strings.Builder
	for _, e := range events {
		b.WriteString(e.String())
	}
	return b.String()
}

// String returns whole lines, or "" for an event that is not told.
func (e Event) String() string {
	switch e.Kind {
	case Narration:
		return wrap("", e.Text)
	case Move:
		return "> " + plain.Printable(shortened(e.Text)) + "\n"
	case Detail:
		return indent("  ", e.Text)
	case Print:
		return indent("  | ", e.Text)
	case Answer:
		if strings.Contains(Gist(e.Text), "  ") { // wrapping would change the value
			return indent("  ", e.Client+" hears "+e.Text)
		}
		return wrap("  ", e.Client+" hears "+e.Text)
	case Wrong:
		return wrap("✗ ", fmt.Sprintf("%s should have heard %s, but heard %s", e.Client, e.Text, e.gist()))
	case Impossible:
		return wrap("  ", "("+e.Text+")")
	case Misread, Failure:
		first, rest, _ := strings.Cut(e.Text, "\n")
		return wrap("✗ ", first) + indent("  ", rest)
	}
	return ""
}

// shortened returns a move, or its beginning if nobody would read it all.
func shortened(move string) string {
	const maxBytes = 400
	if len(move) <= maxBytes {
		return move
	}
	return fmt.Sprintf("%.60s… (%d bytes)", move, len(move))
}

// gist returns what was heard, without details if the right answers have none.
func (e Event) gist() string {
	if Gist(e.Text) != e.Text {
		return e.Heard
	}
	return Gist(e.Heard)
}

// Gist returns an answer without its details: the "ok" of "ok, version 3".
func Gist(answer string) string {
	if value, err := strconv.QuotedPrefix(answer); err == nil {
		return value
	}
	answer, _, _ = strings.Cut(answer, ", ")
	answer, _, _ = strings.Cut(answer, ": ")
	return answer
}

// wrap breaks text into lines. The first begins with label, and the others are indented as far.
func wrap(label, text string) string {
	margin := strings.Repeat(" ", len([]rune(label)))
	return label + strings.Join(plain.Wrap(text, width-len(margin)), "\n"+margin) + "\n"
}

func indent(margin, text string) string {
	var b strings.Builder
	for line := range strings.Lines(plain.Printable(text)) {
		b.WriteString(strings.TrimRight(margin+line, " \n") + "\n")
	}
	return b.String()
}
