package rig

// Overloaded is never needed on Linux, which says how long each program has waited.
func Overloaded() bool { return false }
