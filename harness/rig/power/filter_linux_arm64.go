package power

import "golang.org/x/sys/unix"

const arch = unix.AUDIT_ARCH_AARCH64

var legacyOpenCalls, legacyResizeCalls, legacyNameCalls []int32
