package cli

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"zeyrho/harness/internal/cmdline"
	"zeyrho/harness/internal/judge/part"
)

// firstSection begins the page's reference part. The part before it is about getting started.
const firstSection = "What your program is told"

// sectionsOf lists the headings of the sections that each stage needs.
var sectionsOf = map[string][]string{
	"1": {firstSection, "The protocol", "What HTTP asks of you"},
	"2": {"The protocol", "How long you may take"},
	"3": {"Sessions"},
	"4": {"Power failures", "How to sync", "A full disk"},
	"5": {"Three nodes", "The messages"},
	"6": {"The messages", "Stage by stage"},
	"7": {"Three nodes", "The messages", "How long you may take"},
	"8": {"Transactions"},
}

// sectionsFor returns the headings for a stage or a part, or nil if which is neither.
// A part has one section, whose heading is its name.
func sectionsFor(which string) []string {
	if slices.Contains(part.Names(), which) {
		return []string{strings.ToUpper(which[:1]) + which[1:]}
	}
	return sectionsOf[strings.TrimPrefix(which, "0")]
}

// runProtocol prints the page's reference, or the sections of it that a stage or a part needs.
func (d Download) runProtocol(_ context.Context, args []string) (int, error) {
	set := cmdline.Flags("protocol [N | PART]", `Prints the requests that your store must answer, and how it is judged.
With N, from 1 to 8, it prints only what that stage needs.
With the name of a part, it prints what that part adds: `+part.List()+".")
	if err := cmdline.ParseFlags(set, args); err != nil {
		return cmdline.ExitUsage, err
	}
	wanted := sectionsFor(set.Arg(0))
	if set.NArg() > 1 || set.NArg() == 1 && wanted == nil {
		return cmdline.ExitUsage, fmt.Errorf("there is no stage %q: name one from 1 to 8, a part (%s), or nothing for the whole protocol", strings.Join(set.Args(), " "), part.List())
	}
	page, err := d.file("your-own-store.md")
	if err != nil {
		return cmdline.ExitUsage, err
	}
	printing := false
	for line := range strings.Lines(strings.ReplaceAll(unfold(string(page)), "../mine/", "")) {
		if strings.HasPrefix(line, "##") {
			heading := strings.Trim(line, "# \n")
			printing = slices.Contains(wanted, heading) || wanted == nil && (printing || heading == firstSection)
		}
		if printing && !forBrowsers(line) {
			fmt.Print(cmdline.Respell(line))
		}
	}
	return cmdline.ExitOK, nil
}

// forBrowsers reports whether a line of the page means nothing in a terminal: a comment, an anchor,
// or the link to the next page.
func forBrowsers(line string) bool {
	comment := strings.HasPrefix(line, "<!--") && strings.HasSuffix(line, "-->\n")
	return comment || strings.HasPrefix(line, "<a id=") || strings.HasPrefix(line, "**Next:**")
}

// unfold turns the page's folded parts into sections, since a terminal would show their tags.
func unfold(page string) string {
	return strings.NewReplacer(`<details markdown="1"><summary>`, "### ", "</summary>", "", "\n</details>\n", "").Replace(page)
}
