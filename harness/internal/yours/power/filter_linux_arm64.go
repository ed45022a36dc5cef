package power

import "golang.org/x/sys/unix"

const arch = unix.AUDIT_ARCH_AARCH64

func legacyCallFilter() []unix.SockFilter { return nil }
