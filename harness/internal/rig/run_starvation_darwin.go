package rig

import (
	"encoding/binary"
	"runtime"

	"golang.org/x/sys/unix"
)

// overloaded reports whether the load average is above four for each processor. That must stand in
// for the time that a program has waited, which macOS does not tell.
func overloaded() bool {
	raw, err := unix.SysctlRaw("vm.loadavg") // struct loadavg: three uint32, padding, and their scale as a long
	if err != nil || len(raw) < 24 {
		return false
	}
	load, scale := uint64(binary.NativeEndian.Uint32(raw)), binary.NativeEndian.Uint64(raw[16:])
	return load > 4*uint64(runtime.NumCPU())*scale
}
