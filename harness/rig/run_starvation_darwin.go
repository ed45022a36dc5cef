package rig

import "zeyrho/harness/util/admission"

// overloaded reports whether the load average is above four for each processor. That must stand in
// for the time that a program has waited, which macOS does not tell.
func overloaded() bool { return admission.RunQueue() > 4 }
