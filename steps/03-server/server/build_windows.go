package server

// Windows limits open files differently. This line does not compile, so that the error
// message tells the reader what to do.
var _ = step_03_needs_Linux_or_macOS_so_on_Windows_use_WSL2
