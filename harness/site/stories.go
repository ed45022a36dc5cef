package site

import (
	"fmt"
	"html"
	"regexp"
	"strings"
	"unicode/utf8"
)

// storyWidth is the column at which package storyrun breaks its sentences.
const storyWidth = 80

// storyKinds gives a line of a transcript its class for docs/assets/extra.css. The first match counts, and
// any other line is narration. Only some kinds are sentences, which may go on in the next line.
var storyKinds = []struct {
	class      string
	line       *regexp.Regexp
	isSentence bool
}{
	{"move", regexp.MustCompile(`^> `), false},
	{"harm", regexp.MustCompile(`^✗ `), true},
	{"answer", regexp.MustCompile(`^  \S+ hears `), true},
	{"message", regexp.MustCompile(`^  \S+ → \S+: `), false},
	{"lesson", regexp.MustCompile(`^(rule|read):  `), true},
	{"detail", regexp.MustCompile(`^( |…$|$)`), false},
}

// markStory returns a story's transcript as HTML in which each line names its kind. A sentence that was
// broken for a terminal is one line again, so that it can wrap in a narrower window.
func markStory(transcript []string, lacksRule bool) []string {
	var b strings.Builder
	for len(transcript) > 0 {
		class, isSentence := storyKindOf(transcript[0])
		text, n := transcript[0], 1
		for isSentence && n < len(transcript) && continues(transcript[n-1], transcript[n]) {
			text += " " + strings.TrimSpace(transcript[n])
			n++
		}
		fmt.Fprintf(&b, `<span class="%s">%s&#10;</span>`, class, html.EscapeString(text))
		transcript = transcript[n:]
	}
	block := `<pre class="harness told"><code>` + b.String() + `</code></pre>`
	if lacksRule {
		return []string{"", `<p class="without">Without the rule</p>`, "", block}
	}
	return []string{"", block}
}

func storyKindOf(line string) (class string, isSentence bool) {
	for _, kind := range storyKinds {
		if kind.line.MatchString(line) {
			return kind.class, kind.isSentence
		}
	}
	return "narration", true
}

// continues reports whether line goes on with the sentence before it: it has no mark of its own,
// it is indented unless both lines are narration, and its first word did not fit there.
func continues(before, line string) bool {
	words := strings.Fields(line)
	if len(words) == 0 || line == "…" {
		return false
	}
	class, _ := storyKindOf(line)
	classBefore, _ := storyKindOf(before)
	want := "detail"
	if classBefore == "narration" {
		want = "narration"
	}
	return class == want && utf8.RuneCountInString(before+" "+words[0]) > storyWidth
}
