package player

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/lab/change"
	"zeyrho/harness/lab/change/changetest"
	"zeyrho/harness/lab/story/storyrun"
)

const (
	heart     = "steps/01-map/kv/map.go"
	heartCode = "package kv\n\nfunc Apply() {\n\tcheck()\n\twrite()\n}\n\nfunc Get() {\n\tlook()\n}\n"
)

// happenings are the events that a test's stories are made of.
var happenings = map[string]storyrun.Event{
	"misled":     {Kind: storyrun.Wrong, Client: "Bob", Text: "conflict", Heard: "ok, version 3"},
	"refused":    {Kind: storyrun.Wrong, Client: "Bob", Text: "ok", Heard: "error: n1 is down"},
	"waits":      {Kind: storyrun.Wrong, Client: "Alice", Text: "ok", Heard: storyrun.NoAnswer},
	"impossible": {Kind: storyrun.Impossible, Text: "there is no such message"},
	"stopped":    {Kind: storyrun.Stopped, Text: "n1 is down: its snapshot is damaged"},
	"crash":      {Kind: storyrun.Failure, Text: "The store crashes."},
	"gives-up":   failureIn("panic: "+storyrun.Needs+" a lock", 0),
	"misread":    {Kind: storyrun.Misread, Text: "cannot read that"},
}

// failed returns a story about the rule that a call keeps, in which the named things happen. The story "mine" has no rule.
func failed(description string) storyrun.Run {
	words := strings.Fields(description)
	name := words[0]
	t := storyrun.Run{Name: name, Script: name + ".txt"}
	if function := map[string]string{"check": "kv.Apply", "write": "kv.Apply", "look": "kv.Get"}[name]; function != "" {
		t.About = storyrun.About{Rule: "It must " + name + ".", Function: function, Read: "page#" + name, Without: name + ".diff"}
	}
	for _, word := range words[1:] {
		t.Events = append(t.Events, happenings[word])
	}
	return t
}

func TestAnEndingClaimsOnlyWhatItsStoriesShow(t *testing.T) {
	clone := changetest.Clone(t, map[string]string{
		heart:                   heartCode,
		"check.diff":            "Title: x\n\n@@ kv.Apply @@\n-check()\n",
		"write.diff":            "Title: x\n\n@@ kv.Apply @@\n-write()\n",
		"look.diff":             "Title: x\n\n@@ kv.Get @@\n-look()\n",
		"docs/inside/01-map.md": "## Apply\n<!-- code: " + heart + " Apply -->\n```go\n```\n",
	})
	const intact, withoutWrite = "write(); more()", ""
	for _, c := range []struct {
		write, stories string
		want, unwanted string
		isFinal        bool
	}{
		{withoutWrite, "look misled; check misled; write misled", `^You changed Apply.*rule:  It must write.\nread:  page#write\n.*Bob gets a wrong answer in story "write"$`, `#apply`, true},
		{intact, "look misled; check misled", `It must check.\nread:  docs/inside/01-map.md#apply\n.*wrong answer`, `page#`, true},
		{intact, "check impossible waits; look misled", `STORY=look.*wrong answer`, `no such`, true},
		{intact, "check stopped impossible refused", `cause: n1 is down: its snapshot.*#apply.*wrong answer`, `rule:`, true},
		{intact, "check impossible crash", `the store crashes in story "check"$`, `rule:`, true},
		{intact, "check waits; look impossible misled", `failed: steps/01-map/stories/look.txt.*"look" could not run to the end$`, `wrong answer|rule:|✗|Skipped`, false},
		{intact, "check waits misled", `failed: steps/01-map/stories/check.txt.*Alice is still waiting in story "check"$`, `wrong answer|rule:|Bob`, false},
		{intact, "check gives-up", `needs a lock.*could not run to the end`, `wrong answer|crash`, false},
		{withoutWrite, "write impossible waits", `✗ Alice.*rule:  It must write.*could not run to the end`, `wrong answer`, true},
		{"write()", "mine misled", `^Git shows no changes.*failed: steps/01-map/stories/mine.txt.*your story "mine" failed$`, `wrong answer|read:`, true},
		{intact, "mine misread", `failed: steps/01-map/stories/mine.txt.*has an invalid line$`, `wrong answer|read:  `, true},
	} {
		clone.Write(heart, strings.Replace(heartCode, "write()", c.write, 1))
		o := Opening{root: clone.Dir, step: 1, change: change.Find(t.Context(), clone.Dir, "01")}
		for description := range strings.SplitSeq(c.stories, ";") {
			o.add(1, []storyrun.Run{failed(description)})
		}
		said := o.Report().Text + o.Report().Failure
		assert.Regexp(t, "(?s)"+c.want, said, c.stories)
		assert.NotRegexp(t, c.unwanted, said, c.stories)
		assert.Equal(t, c.isFinal, o.IsFinal(), c.stories)
	}
}

func TestAnEndingKeepsAHuntsRuleToItself(t *testing.T) {
	o := Opening{root: t.TempDir(), step: 1, change: change.Change{IsHunt: true}}
	o.add(1, []storyrun.Run{failed("check misled")})
	assert.Contains(t, o.Report().Text, "✗ Bob")
	assert.NotRegexp(t, "It must|page#", o.Report().Text)
}
