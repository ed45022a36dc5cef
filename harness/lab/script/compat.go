package script

import (
	"errors"
	"regexp"
	"strings"
)

// Readers keep the conversations that they have recorded, so what a verb prints is a format. In the
// first format, that of release f0fe20bf, "settle" and "stabilize quietly" show no answers to
// clients, and "log" shows a change of the members as JSON.

// InFirstFormat reports whether release f0fe20bf could have recorded a script. If so, its output
// must be compared with World.FirstFormat. One line in today's format is enough to rule that out.
func InFirstFormat(script string) bool {
	// As variables of the package, these would link package regexp into the playground.
	var (
		// quietVerb finds a verb that shows little, and the first line of its recorded output.
		quietVerb   = regexp.MustCompile(`(?m)^[ \t]*(?:settle|stabilize +quietly)[ \t]*\n----\n(.*)`)
		quietEnding = regexp.MustCompile(`^(node  role|\(\d+ messages\))`)
		wordedEntry = regexp.MustCompile(`(?m)^\d+@\S+ +n\d+ `)
	)
	for _, found := range quietVerb.FindAllStringSubmatch(script, -1) {
		if !quietEnding.MatchString(found[1]) {
			return false
		}
	}
	return !wordedEntry.MatchString(script)
}

// A rewording is a line of World.Text that the first format has in other words, or lacks.
type rewording struct{ now, first string }

// noteRewording notes that the first format has first in place of the text's last line.
func (w *World) noteRewording(first string) {
	text := w.Text.String()
	start := strings.LastIndex(strings.TrimSuffix(text, "\n"), "\n") + 1
	w.reworded = append(w.reworded, rewording{text[start:], first})
}

// FirstFormat returns Text as release f0fe20bf wrote it. Text must begin with the latest call of Do.
func (w *World) FirstFormat() string {
	var b strings.Builder
	left := w.reworded
	for line := range strings.Lines(w.Text.String()) {
		if len(left) > 0 && line == left[0].now {
			line, left = left[0].first, left[1:]
		}
		b.WriteString(line)
	}
	return b.String()
}

// promoteFirstOfLongest is "promote longest" as release 1293bc92 had it. Of equal logs, that of the node with
// the lowest number wins, even if another node leads, or this one is torn or a learner.
func (w *World) promoteFirstOfLongest() error {
	up := w.runningServers()
	if len(up) == 0 {
		return errors.New("no node answers")
	}
	best := up[0]
	for _, m := range up {
		if best.Log.Last().Before(m.Log.Last()) {
			best = m
		}
	}
	w.promoteAmong(up, best)
	return nil
}
