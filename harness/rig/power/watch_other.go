//go:build !linux || !(amd64 || arm64)

package power

import (
	"errors"
	"fmt"
)

var errUnsupported = fmt.Errorf("%w: only Linux on x86-64 or arm64 reports a program's syncs", errors.ErrUnsupported)

// Probe returns the reason why this machine cannot watch a program's syncs.
func Probe() error { return errUnsupported }

// Watch fails on this system.
func (s *Supply) Watch() error { return errUnsupported }

// nameWatcher sees nothing on this system.
type nameWatcher struct{}

func newNameWatcher(*recordedFile) *nameWatcher { return nil }

func (*nameWatcher) add(*recordedFile) error { return nil }

func (*nameWatcher) appendEvents(events []nameEvent) []nameEvent { return events }
