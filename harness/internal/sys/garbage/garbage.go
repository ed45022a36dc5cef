package main

import (
	"os"
	"runtime/debug"
)

// collectLess lets garbage grow to percent of the live data, unless the user has set GOGC.
func collectLess(percent int) {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(percent)
	}
}
