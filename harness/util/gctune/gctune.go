// Package gctune tunes the garbage collector for programs that allocate much and keep little.
package gctune

import (
	"os"
	"runtime/debug"
)

// CollectLess lets garbage grow to percent of the live data, unless the user has set GOGC.
func CollectLess(percent int) {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(percent)
	}
}
