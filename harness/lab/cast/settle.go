package cast

import (
	"regexp"
	"runtime"
	"sync"
)

var (
	stackHeader = regexp.MustCompile(`(?m)^goroutine (\d+) .*?\[(.*)`)
	blocked     = regexp.MustCompile(`^(chan |select|sleep|sync\.|synctest)`)
)

// settle returns once every goroutine but the outsiders is blocked. synctest.Wait would not do:
// it never returns while a goroutine waits for a mutex.
func settle(outsiders map[string]string) {
	for busy := true; busy; {
		runtime.Gosched()
		busy = false
		for id, state := range goroutines() {
			if outsiders[id] == "" && !blocked.MatchString(state) {
				busy = true
			}
		}
	}
}

// goroutines returns the state of every goroutine at one instant, by its number.
func goroutines() map[string]string {
	states := map[string]string{}
	for _, m := range stackHeader.FindAllSubmatch(allStacks(), -1) {
		states[string(m[1])] = string(m[2])
	}
	return states
}

func allStacks() []byte {
	for size := 16 << 10; ; size *= 2 {
		b := make([]byte, size)
		if n := runtime.Stack(b, true); n < size {
			return b[:n]
		}
	}
}

// startCollector starts the garbage collector's workers. The goroutine that first needs them waits
// for them on a channel, and settle would take it for blocked.
var startCollector = sync.OnceFunc(runtime.GC)
