package site

import (
	"fmt"
	"html"
	"regexp"
	"slices"
	"strings"
)

// shellPrompt matches a line that is typed into one of several shells, and captures the shell's number.
var shellPrompt = regexp.MustCompile(`^([123])[$>] `)

// hasSeveralShells reports whether a transcript is part of a dialogue between shells. Commands
// for the first terminal alone are not: they stay a plain block, to be copied.
func hasSeveralShells(transcript []string) bool {
	return slices.ContainsFunc(transcript, func(line string) bool {
		return shellPrompt.MatchString(line) && !strings.HasPrefix(line, "1$")
	})
}

// markShells returns a transcript as HTML in which each line names its shell, and what is typed is bold.
// A reply belongs to the prompt before it, and a remark to no shell.
func markShells(transcript []string) string {
	var b strings.Builder
	class := "remark"
	for _, line := range transcript {
		text := html.EscapeString(line)
		if m := shellPrompt.FindStringSubmatch(line); m != nil {
			class = "shell" + m[1]
			text = "<b>" + text + "</b>"
		} else if line == "" || strings.HasPrefix(line, "#") {
			class = "remark"
		}
		fmt.Fprintf(&b, `<span class="%s">%s&#10;</span>`, class, text)
	}
	return `<pre class="harness shells"><code>` + b.String() + `</code></pre>`
}
