package power

import "golang.org/x/sys/unix"

const arch = unix.AUDIT_ARCH_AARCH64

func legacyCallFilter(uint32) []unix.SockFilter { return nil }

var legacyResizeCalls, legacyNameCalls []int32
