// Package settle waits until the goroutines of a store have nothing left to do.
package settle

import (
	"regexp"
	"runtime"
	"sync"
)

var (
	stackHeader = regexp.MustCompile(`(?m)^goroutine (\d+) .*?\[(.*)`)
	blocked     = regexp.MustCompile(`^(chan |select|sleep.*synctest|sync\.|synctest)`) // a real sleep ends by itself
)

// Wait returns once every goroutine but the outsiders is blocked. synctest.Wait would not do:
// it never returns while a goroutine waits for a mutex.
func Wait(outsiders map[string]string) {
	for busy := true; busy; {
		runtime.Gosched()
		busy = false
		for id, state := range Goroutines() {
			if outsiders[id] == "" && !blocked.MatchString(state) {
				busy = true
			}
		}
	}
}

// Goroutines returns the state of every goroutine at one instant, by its number.
func Goroutines() map[string]string {
	states := map[string]string{}
	for _, m := range stackHeader.FindAllStringSubmatch(Stacks(), -1) {
		states[m[1]] = m[2]
	}
	return states
}

// Stacks returns the stacks of all goroutines.
func Stacks() string {
	for size := 16 << 10; ; size *= 2 {
		b := make([]byte, size)
		if n := runtime.Stack(b, true); n < size {
			return string(b[:n])
		}
	}
}

// StartCollector starts the garbage collector's workers. The goroutine that first needs them waits
// for them on a channel, and Wait would take it for blocked.
var StartCollector = sync.OnceFunc(runtime.GC)
