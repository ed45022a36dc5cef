package overlay

import (
	"os"
	"regexp"
)

// flag matches -overlay in GOFLAGS, where a path with spaces needs quotes.
var flag = regexp.MustCompile(`"-overlay=([^"]*)"|'-overlay=([^']*)'|-overlay=(\S*)`)

// Inherited returns the overlay that GOFLAGS names, or "". The go command takes only the last.
func Inherited() (file string) {
	for _, m := range flag.FindAllStringSubmatch(os.Getenv("GOFLAGS"), -1) {
		file = m[1] + m[2] + m[3]
	}
	return file
}
