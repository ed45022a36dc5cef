package program

import (
	"flag"
	"fmt"
	"io"
	"slices"
)

// help prints the usage, the common flags, and then all others by name.
func (p Program) help(w io.Writer, flags *flag.FlagSet) {
	fmt.Fprint(w, p.Usage)
	common := append([]string{"serve", "connect"}, p.Common...)
	for _, name := range common {
		printFlag(w, flags.Lookup(name))
	}

	fmt.Fprint(w, "\nless common flags:\n")
	flags.VisitAll(func(f *flag.Flag) {
		if !slices.Contains(common, f.Name) {
			printFlag(w, f)
		}
	})
}

// printFlag prints f in the format of package flag, which can only print a whole set.
func printFlag(w io.Writer, f *flag.Flag) {
	var one flag.FlagSet
	one.SetOutput(w)
	one.Var(f.Value, f.Name, f.Usage)
	one.Lookup(f.Name).DefValue = f.DefValue // an argument before -h may have changed the value
	one.PrintDefaults()
}
