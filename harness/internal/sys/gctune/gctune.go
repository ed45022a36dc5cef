// Package gctune answers: how does a program that allocates much, and keeps little, spend less time on collecting?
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
