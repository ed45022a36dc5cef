package rig

// overloaded is never needed on Linux, which says how long each program has waited.
func overloaded() bool { return false }
