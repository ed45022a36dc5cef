package disk

// Windows locks files and syncs directories differently. This line does not compile, so
// that the error message tells the reader what to do.
var _ = step_04_needs_Linux_or_macOS_so_on_Windows_use_WSL2
