package procfs

import (
	"fmt"
	"strings"
)

// OutOfMemoryKills returns how many processes Linux has killed for want of memory since it started, or 0 if that is unknown.
func OutOfMemoryKills() (kills int) {
	text, _ := Read("/proc/vmstat")
	_, count, _ := strings.Cut(text, "\noom_kill ")
	fmt.Sscan(count, &kills)
	return kills
}
