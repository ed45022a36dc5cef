package targets

import (
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
)

// seedFlags returns the flags of try for SEED and SEEDS, and deletes from vars whichever does not count.
// args are the variables that were typed.
func seedFlags(vars variables, args []string) ([]string, error) {
	isTyped := func(name string) bool {
		return slices.ContainsFunc(args, func(arg string) bool { return strings.HasPrefix(arg, name+"=") })
	}
	anyTyped := isTyped("SEED") || isTyped("SEEDS")

	var flags []string
	for _, v := range []struct {
		name, flag string
		least      uint64
		rule       string
	}{
		{"SEED", "-seed", 0, "the judge's seed is a whole number of up to 19 digits, as in SEED=2"},
		{"SEEDS", "-seeds", 1, "the number of seeds to try is a whole number from 1 on, as in SEEDS=20"},
	} {
		text := vars[v.name]
		n, err := strconv.ParseUint(text, 10, 64)
		switch {
		case text == "":
		case anyTyped && !isTyped(v.name): // the line after Rerun: must run one seed, whatever is exported
			delete(vars, v.name)
		case err == nil && n >= v.least:
			flags = append(flags, v.flag, fmt.Sprint(n)) // a flag would read 010 as octal
		case isTyped(v.name):
			return nil, refusef("%s cannot be %q: %s.", v.name, text, v.rule)
		default: // people export SEED=alice for their problem sheets
			fmt.Fprintf(os.Stderr, "%s=%q in the environment is ignored: %s.\n", v.name, text, v.rule)
			delete(vars, v.name)
		}
	}
	return flags, nil
}
