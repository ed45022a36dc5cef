package mvcc

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Error lists the first few keys and ranges that have changed.
func (c *Conflict) Error() string {
	var all []string
	for _, key := range slices.Sorted(maps.Keys(c.Keys)) {
		if v := c.Keys[key]; v == 0 {
			all = append(all, fmt.Sprintf("%.60q is absent", key))
		} else {
			all = append(all, fmt.Sprintf("%.60q is at version %d", key, v))
		}
	}
	for _, prefix := range c.Ranges {
		all = append(all, fmt.Sprintf("keys with the prefix %.60q have changed", prefix))
	}

	if len(all) == 0 {
		return "another transaction changed the data, then changed it back"
	}
	const most = 5
	if len(all) > most {
		all = append(all[:most], fmt.Sprintf("and so on: %d in all", len(all)))
	}
	return strings.Join(all, ", ")
}
