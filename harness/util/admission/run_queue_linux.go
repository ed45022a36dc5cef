package admission

import (
	"fmt"
	"os"
	"runtime"
	"strings"
	"sync"
)

// RunQueue returns how many other threads are ready to run, for each processor. It returns 0 if that is unknown.
func RunQueue() float64 {
	text, _ := os.ReadFile("/proc/loadavg") // 0.20 0.18 0.12 1/80 11206
	var average float64
	ready := 1 // the caller
	fmt.Sscanf(string(text), "%f %f %f %d/", &average, &average, &average, &ready)
	return float64(max(0, ready-1)) / float64(hostProcessors())
}

// hostProcessors returns the number of processors that /proc/loadavg covers. A container may be confined to fewer.
var hostProcessors = sync.OnceValue(func() int {
	stat, _ := os.ReadFile("/proc/stat")
	return processorsIn(string(stat))
})

// processorsIn reads /proc/stat, which has a line for all processors, and then one for each.
func processorsIn(stat string) int { return max(strings.Count(stat, "\ncpu"), runtime.NumCPU()) }
