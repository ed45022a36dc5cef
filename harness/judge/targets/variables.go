package targets

import (
	"fmt"
	"os"
	"strings"

	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/rig/describe"
)

// variables holds the values of MINE, RUN and the like. A variable that was typed has an entry, even if it is empty.
type variables map[string]string

// readVariables takes the variables with these names from args, and those that args lack from the environment.
func readVariables(args []string, names ...string) (variables, error) {
	vars, err := cmdline.Variables(args, names...)
	if err != nil {
		return nil, err
	}
	_, typedMine := vars["MINE"]
	for _, name := range names {
		exported := os.Getenv(name)
		if _, typed := vars[name]; typed || exported == "" {
			continue
		}
		if name == "DATA" || name == "PORT" { // people export these for other programs
			fmt.Fprintf(os.Stderr, "%s in the environment is ignored. To use it, add %[1]s=\"$%[1]s\"\n", name)
			continue
		}
		vars[name] = exported
	}
	if vars["RUN"] != "" && !typedMine { // an exported MINE does not move RUN
		delete(vars, "MINE")
	}
	return vars, nil
}

// spell returns the words that set these variables again, each with a space before it.
func (v variables) spell(names ...string) string {
	var text strings.Builder
	for _, name := range names {
		if value, set := v[name]; set {
			text.WriteString(" " + name + "=" + describe.Word(value))
		}
	}
	return text.String()
}
