package main

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

var onlyForm = regexp.MustCompile(`^/(.+)/(?: (\d+))?$`)

// only shortens an output as the option of that name says: "/regexp/", or "/regexp/ 2" to keep two
// lines before each match as well. Typed commands always stay. So do the continuation lines of an
// indented match, which are those indented further.
func only(choice string, lines []string) (kept []string, err error) {
	m := onlyForm.FindStringSubmatch(choice)
	if m == nil {
		return nil, fmt.Errorf("only: %q is not of the form /regexp/ or /regexp/ 2", choice)
	}
	wanted, err := regexp.Compile(m[1])
	if err != nil {
		return nil, fmt.Errorf("only: %w", err)
	}
	if !slices.ContainsFunc(lines, wanted.MatchString) {
		return nil, fmt.Errorf("only: no line matches %s in:\n%s", choice, strings.Join(lines, "\n"))
	}
	before, _ := strconv.Atoi(m[2])
	keep := make([]bool, len(lines))
	for i, line := range lines {
		keep[i] = keep[i] || strings.HasPrefix(line, "$ ") || strings.HasPrefix(line, "> ")
		if !wanted.MatchString(line) {
			continue
		}
		end := i + 1
		for indent(line) > 0 && end < len(lines) && indent(lines[end]) > indent(line) {
			end++
		}
		for j := max(0, i-before); j < end; j++ {
			keep[j] = true
		}
	}
	for i, line := range lines {
		switch {
		case keep[i]:
			kept = append(kept, line)
		case line != "" && (len(kept) == 0 || kept[len(kept)-1] != "…"):
			kept = append(kept, "…")
		}
	}
	return kept, nil
}

func indent(line string) int { return len(line) - len(strings.TrimLeft(line, " ")) }
