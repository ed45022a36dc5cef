package stages

import (
	"cmp"
	"slices"
	"strings"

	"zeyrho/harness/judge/guide"
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/nodeoutput"
	"zeyrho/harness/rig/real"
	"zeyrho/harness/util/slicesx"
)

// lastWords returns the last lines a program wrote, formatted to end a sentence.
func lastWords(p *real.Process) string {
	said := latestOutput(p)
	if said == "" {
		return ""
	}
	if !p.Ended() {
		return guide.OutputSoFar + "\n" + said
	}
	return guide.LastWords + "\n" + said
}

// printedRow returns a row of a verdict with the latest output of a running program, or "". Last words are
// quoted elsewhere. So is a traceback, unless the judge may have caused it by hanging up.
func printedRow(p *real.Process) string {
	said := latestOutput(p)
	if said == "" || p.Ended() || nodeoutput.HasTraceback(p.Stderr()+"\n"+p.Stdout()) {
		return ""
	}
	return "\nprinted:    " + strings.ReplaceAll(said, "\n", "\n            ")
}

// latestOutput returns the end of what p has printed, preferring its standard error.
func latestOutput(p *real.Process) string {
	return cmp.Or(lastLines(p.Stderr()), lastLines(p.Stdout()))
}

// lastLines returns the end of a program's output, without colours and logged requests.
func lastLines(output string) string {
	const most = 10
	output = strings.TrimSpace(nodeoutput.StripColours(output))
	lines := strings.FieldsFunc(output, func(r rune) bool { return r == '\n' || r == '\r' })
	lines = slices.DeleteFunc(lines, func(line string) bool { return strings.Contains(line, " HTTP/1.") })
	if i := nodeoutput.FatalErrorIndex(lines); i >= 0 { // the reason comes first, then many frames
		lines = lines[i:min(len(lines), i+most)]
	}
	lines = lines[max(0, len(lines)-most):]
	return strings.Join(slicesx.Map(lines, describe.Excerpt), "\n")
}
