package admission

import (
	"encoding/binary"
	"runtime"

	"golang.org/x/sys/unix"
)

// RunQueue returns how many threads are ready to run, for each processor. macOS tells only the average of the last
// minute. It returns 0 if that is unknown.
func RunQueue() float64 {
	raw, err := unix.SysctlRaw("vm.loadavg") // struct loadavg: three uint32, padding, and their scale as a long
	if err != nil || len(raw) < 24 {
		return 0
	}
	load, scale := binary.NativeEndian.Uint32(raw), binary.NativeEndian.Uint64(raw[16:])
	return float64(load) / float64(scale) / float64(runtime.NumCPU())
}
