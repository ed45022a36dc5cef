package main

import (
	"fmt"
	"strings"
)

// allowance is a reason for which a test may be skipped.
type allowance struct {
	words string
	later bool // a slower tier runs the test
}

// parseList returns the lines of a list that hold on system, which is a value of GOOS.
func parseList(text, system string) (all []allowance, err error) {
	for i, line := range strings.Split(text, "\n") {
		fields := strings.Fields(line)
		if len(fields) == 0 || strings.HasPrefix(line, "#") {
			continue
		}
		where, words := fields[0], strings.Join(fields[1:], " ")
		if words == "" {
			return nil, fmt.Errorf("line %d would allow every skip: add words of the reason", i+1)
		}
		if where == "any" || where == "later" || where == system {
			all = append(all, allowance{words: words, later: where == "later"})
		}
	}
	return all, nil
}
