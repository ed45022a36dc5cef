// Package timerslack lowers the cost of many idle nodes by coalescing their timers.
//
// Runtimes such as Go's take very short naps whenever they are nearly idle. Waking twenty of them on time costs a third
// of two processors. Linux can give a thread's timers slack: they may ring a little late, so that many sleepers are
// woken at once. Elsewhere, this package does nothing.
package timerslack
