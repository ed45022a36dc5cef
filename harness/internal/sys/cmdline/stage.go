package cmdline

import (
	"errors"
	"flag"
	"strconv"
)

// StageVar defines the flag -stage, and its older name -step.
// It takes 08, as the pages number a stage; flag.IntVar would read that as octal.
func StageVar(fs *flag.FlagSet, stage *int, usage string) {
	set := func(text string) (err error) {
		if *stage, err = strconv.Atoi(text); err != nil {
			return errors.New("a stage is a number, such as 5 or 05")
		}
		return nil
	}
	fs.Func("stage", usage, set)
	fs.Func("step", "the older name of -stage `N`", set)
}
