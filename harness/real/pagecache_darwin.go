package real

import "time"

// TellsDirty would report whether Changed can tell what is on the disk; macOS does not say.
func TellsDirty(string) bool { return false }

// Changed would return the files that have changed since the given time.
func Changed(string, time.Time) (inMemory, onDisk []string) { return nil, nil }
