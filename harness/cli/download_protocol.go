package cli

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"zeyrho/harness/judge/course"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/util/markdown"
)

// referencePages are the pages that the verb protocol prints, in order. They come with the download's commands.
var referencePages = []string{"protocol.md", "your-own-store.md"}

// sectionsOf lists the headings of the sections that each stage needs.
var sectionsOf = map[string][]string{
	"1": {"What your program is told", "Keys and values", "What HTTP asks of you"},
	"2": {"Keys and values", "How long you may take"},
	"3": {"Sessions"},
	"4": {"Power failures", "How to sync", "A full disk", "Where power failures can be simulated"},
	"5": {"Three nodes", "The messages"},
	"6": {"The messages", "Stage by stage"},
	"7": {"Three nodes", "The messages", "How long you may take"},
	"8": {"Transactions"},
}

// sectionsFor returns the headings for a stage or a part, or nil if which is neither.
// A part has one section, whose heading is its name.
func sectionsFor(which string) []string {
	if slices.Contains(course.Parts(), which) {
		return []string{strings.ToUpper(which[:1]) + which[1:]}
	}
	return sectionsOf[strings.TrimPrefix(which, "0")]
}

// runProtocol prints the reference pages, or those of their sections that a stage or a part needs.
func (d Download) runProtocol(_ context.Context, args []string) (int, error) {
	set := cmdline.Flags("protocol [N | PART]", `Prints the requests that your store must answer, and how it is tested.
With N, from 1 to 8, it prints only what that stage needs.
With the name of a part, it prints what that part adds: `+course.ListParts()+".")
	if err := cmdline.ParseFlags(set, args); err != nil {
		return cmdline.ExitUsage, err
	}
	wanted := sectionsFor(set.Arg(0))
	if set.NArg() > 1 || set.NArg() == 1 && wanted == nil {
		return cmdline.ExitUsage, fmt.Errorf("there is no stage %q: name one from 1 to 8, a part (%s), or nothing for the whole protocol", strings.Join(set.Args(), " "), course.ListParts())
	}
	for _, name := range referencePages {
		page, err := d.file(name)
		if err != nil {
			return cmdline.ExitUsage, err
		}
		printSections(string(page), wanted)
	}
	return cmdline.ExitOK, nil
}

// printSections prints the sections of page whose headings are wanted, or all of them if wanted is nil.
// It leaves out the introduction, which only links to them.
func printSections(page string, wanted []string) {
	page = markdown.Replace(unfold.Replace(page), forTerminal)
	begins := map[int]bool{} // whether the section that begins at a line is wanted
	for _, h := range markdown.Scan(page) {
		if h.Kind == markdown.Heading && strings.HasPrefix(h.Before, "##") {
			begins[h.Line] = wanted == nil || slices.Contains(wanted, h.Text)
		}
	}
	printing := false
	for i, line := range strings.SplitAfter(page, "\n") {
		if isWanted, ok := begins[i+1]; ok {
			printing = isWanted
		}
		if printing && !strings.HasPrefix(line, "<a id=") {
			fmt.Print(strings.ReplaceAll(line, "./zeyrho ", cmdline.Harness()+" "))
		}
	}
}

// forTerminal leaves out comments, which only a browser would hide.
func forTerminal(p markdown.Part) string {
	if p.Kind == markdown.Comment {
		return ""
	}
	return p.Source()
}

// unfold turns a page's folded parts into sections, since a terminal would show their tags.
var unfold = strings.NewReplacer(`<details markdown="1"><summary>`, "### ", "</summary>", "", "\n</details>\n", "")
