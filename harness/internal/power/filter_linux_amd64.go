package power

import "golang.org/x/sys/unix"

const arch = unix.AUDIT_ARCH_X86_64

// legacyCallFilter returns the part of the filter for the calls that only this architecture has.
func legacyCallFilter(openFlags uint32) []unix.SockFilter {
	return reportIfSet(unix.SYS_OPEN, 1, openFlags)
}

// The resizeCalls and the nameCalls that only this architecture has.
var (
	legacyResizeCalls = []int32{unix.SYS_CREAT}
	legacyNameCalls   = []int32{unix.SYS_RENAME, unix.SYS_UNLINK, unix.SYS_LINK, unix.SYS_MKDIR, unix.SYS_RMDIR}
)
