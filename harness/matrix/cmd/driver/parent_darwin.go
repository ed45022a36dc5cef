package main

import (
	"os"
	"os/exec"
	"time"
)

// tie would make cmd's process end together with its parent, but macOS has no way to do that. See
// followParent.
func tie(*exec.Cmd) {}

// followParent ends this process soon after its parent. That has a price: a goroutine that wakes up
// now and then keeps Go from noticing that all the others are blocked. So a deadlock shows only as
// silence.
func followParent() {
	parent := os.Getppid()
	go func() {
		for parent != 1 && os.Getppid() == parent {
			time.Sleep(100 * time.Millisecond)
		}
		os.Exit(exitTrouble)
	}()
}
