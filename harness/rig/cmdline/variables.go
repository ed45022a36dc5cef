package cmdline

import (
	"fmt"
	"os"
	"slices"
	"strings"
)

// Variables reads arguments of the form NAME=value, as make does, and refuses all others.
func Variables(args []string, names ...string) (map[string]string, error) {
	values := map[string]string{}
	for _, arg := range args {
		name, value, ok := strings.Cut(arg, "=")
		if !ok || !slices.Contains(names, name) {
			return nil, fmt.Errorf("unexpected argument %q: this command takes only %s=…; see -h", arg, strings.Join(names, "=…, "))
		}
		values[name] = value
	}
	return values, nil
}

// ExpandHome replaces the tilde that begins a path. Zsh and sh leave the tilde in MINE=~/store as it is.
func ExpandHome(path string) string {
	home, err := os.UserHomeDir()
	if err != nil || path != "~" && !strings.HasPrefix(path, "~/") {
		return path
	}
	return home + path[1:]
}

// AsksForHelp reports whether args hold -h, in any spelling.
func AsksForHelp(args []string) bool {
	return slices.ContainsFunc(args, func(arg string) bool { return arg == "-h" || arg == "-help" || arg == "--help" })
}
