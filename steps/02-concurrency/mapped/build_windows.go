package mapped

// Windows locks and maps files in other ways. This line fails to compile there, so the
// compiler shows its message.
var _ = step_02_needs_Linux_or_macOS_so_on_Windows_use_WSL2
