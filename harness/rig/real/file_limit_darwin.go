package real

import "errors"

// LimitFiles would limit the size of the files that a running program writes.
func (p *Process) LimitFiles(int) error {
	return errors.New("macOS cannot set that limit for a program that is already running")
}
