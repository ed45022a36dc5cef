package power

import "golang.org/x/sys/unix"

const arch = unix.AUDIT_ARCH_X86_64

// The calls that only this architecture has: open, and more resizeCalls and nameCalls.
var (
	legacyOpenCalls   = []int32{unix.SYS_OPEN}
	legacyResizeCalls = []int32{unix.SYS_CREAT}
	legacyNameCalls   = []int32{unix.SYS_RENAME, unix.SYS_UNLINK, unix.SYS_LINK, unix.SYS_MKDIR, unix.SYS_RMDIR}
)
