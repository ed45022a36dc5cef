//go:build unix && !linux

package disk

// inMemory matters only on Linux: elsewhere, nobody keeps data in memory by accident.
func inMemory(string) bool { return false }

// forget, too, matters only on Linux.
func forget(uintptr) {}
