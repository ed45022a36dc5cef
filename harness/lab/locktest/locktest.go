// Package locktest answers: does a function take its lock?
//
// The race detector can tell, but needs a C compiler and a build of its own. A stress test tells only by luck.
package locktest

import (
	"regexp"
	"runtime"
	"sync"
	"testing"
)

// waiting matches the stack of the goroutine that Takes has started, while it waits for a mutex.
var waiting = regexp.MustCompile(`\[sync\.(RW)?Mutex.*\n(.+\n)*created by \S*locktest\.Takes`)

// Takes holds lock, and fails the test unless call waits for it. Only one test at a time may use it.
func Takes(t *testing.T, lock sync.Locker, call func()) {
	t.Helper()
	returned := make(chan struct{})
	lock.Lock()
	go func() {
		defer close(returned)
		call()
	}()
	if !waits(returned) {
		t.Error("It went ahead while another goroutine held the lock. That is a data race: the two may change the same memory at once.")
	}
	lock.Unlock()
	<-returned
}

// waits reports whether the call comes to wait for a mutex before it returns.
func waits(returned <-chan struct{}) bool {
	stacks := make([]byte, 1<<20)
	for !waiting.Match(stacks[:runtime.Stack(stacks, true)]) {
		select {
		case <-returned:
			return false
		default:
			runtime.Gosched()
		}
	}
	return true
}
