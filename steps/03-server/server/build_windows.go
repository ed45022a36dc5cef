package server

// Windows limits open files differently, and is not supported. The undefined name below makes the
// build fail there, with an error message that tells the reader what to do.
var _ = step_03_needs_Linux_or_macOS_so_on_Windows_use_WSL2
