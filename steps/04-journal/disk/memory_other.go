//go:build unix && !linux

package disk

// inMemory always returns false. Only on Linux is a directory such as /tmp often in memory.
func inMemory(string) bool { return false }

// dropCachedPages does nothing. It is needed only for Linux's ext4.
func dropCachedPages(uintptr) {}
