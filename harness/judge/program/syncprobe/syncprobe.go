// Package syncprobe finds out how this machine can detect a missing fsync, if at all.
package syncprobe

import (
	"errors"
	"fmt"
	"os"
	"sync"

	"zeyrho/harness/rig/power"
	"zeyrho/harness/rig/real"
)

// Method is the best way to find a missing sync that a machine has.
type Method string

// The ways, best first.
const (
	Power Method = "power" // the harness cuts the program's power, and clients read what is left
	Cache Method = "cache" // it asks the kernel which pages of a file exist only in memory
	Blind Method = "blind" // it cannot tell
)

// Variable names the environment variable that makes this machine behave like one that has only a weaker method. Its
// value is Cache or Blind.
const Variable = "ZEYRHO_SIGHT"

// Remedy tells a reader whose machine cannot cut the power how to get one that can.
const Remedy = "To test power failures, use Linux, or the development container in a clone of the course: see docs/from-scratch/index.md."

var probePower = sync.OnceValue(power.Probe)

// In returns the best way for files in dir, which must exist. Unless that is Power, the error says why
// there is no better way.
func In(dir string) (Method, error) {
	limit := Method(os.Getenv(Variable))
	powerErr := probePower()
	if limit == Cache || limit == Blind {
		powerErr = fmt.Errorf("%s is %s", Variable, limit)
	}

	switch {
	case powerErr == nil:
		return Power, nil
	case limit == Blind || errors.Is(powerErr, errors.ErrUnsupported) && !real.TellsDirty(dir):
		return Blind, powerErr
	}
	if cacheErr := real.ProbeDirty(dir); cacheErr != nil {
		return Blind, fmt.Errorf("%w; and it does not say what is still in memory: %w", powerErr, cacheErr)
	}
	return Cache, powerErr
}
