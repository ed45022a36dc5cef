// Package timerslack answers: how do twenty nodes that are nearly idle leave room on two processors?
//
// Runtimes such as Go's take very short naps whenever they are nearly idle. Waking them on time costs a third of such
// a machine. Linux can let a thread's timers ring a little late, and then wakes many sleepers at once. Elsewhere,
// this package does nothing.
package timerslack
