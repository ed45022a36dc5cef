package excerpt

import (
	"fmt"
	"strconv"
)

// Value returns the start of a stored value, in quotes.
func Value(value string) string {
	const most = 24
	if len(value) > most {
		return fmt.Sprintf("%q… (%d bytes)", value[:most], len(value))
	}
	return strconv.Quote(value)
}
