//go:build !linux

package timerslack

// ForChildren does nothing here.
func ForChildren() (restore func()) { return func() {} }

// Restart does nothing here.
func Restart() {}
