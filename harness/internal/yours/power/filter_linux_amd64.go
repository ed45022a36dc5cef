package power

import "golang.org/x/sys/unix"

const arch = unix.AUDIT_ARCH_X86_64

// legacyCallFilter returns the part of the filter for the calls that only this architecture has.
func legacyCallFilter() []unix.SockFilter { return reportIfSet(unix.SYS_OPEN, 1, unix.O_DSYNC) }
