package main

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

var onlyForm = regexp.MustCompile(`^/(.+)/$`)

// only shortens an output to the lines that match the option of that name, "/regexp/". Typed commands
// always stay. So do the continuation lines of an indented match, which are those indented further.
func only(choice string, lines []string) (kept []string, err error) {
	m := onlyForm.FindStringSubmatch(choice)
	if m == nil {
		return nil, fmt.Errorf("only: %q is not of the form /regexp/", choice)
	}
	wanted, err := regexp.Compile(m[1])
	if err != nil {
		return nil, fmt.Errorf("only: %w", err)
	}
	if !slices.ContainsFunc(lines, wanted.MatchString) {
		return nil, fmt.Errorf("only: no line matches %s in:\n%s", choice, strings.Join(lines, "\n"))
	}

	for i := 0; i < len(lines); i++ {
		switch line := lines[i]; {
		case wanted.MatchString(line):
			kept = append(kept, line)
			for indent(line) > 0 && i+1 < len(lines) && indent(lines[i+1]) > indent(line) {
				i++
				kept = append(kept, lines[i])
			}
		case strings.HasPrefix(line, "$ "), strings.HasPrefix(line, "> "):
			kept = append(kept, line)
		case line != "" && (len(kept) == 0 || kept[len(kept)-1] != "…"):
			kept = append(kept, "…")
		}
	}
	return kept, nil
}

func indent(line string) int { return len(line) - len(strings.TrimLeft(line, " ")) }
