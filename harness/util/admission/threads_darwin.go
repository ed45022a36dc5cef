package admission

// spareThreads knows no limit: macOS does not count threads as processes.
func spareThreads() int { return unlimited }
