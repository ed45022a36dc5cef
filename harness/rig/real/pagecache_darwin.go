package real

import "errors"

var errNoCachestat = errors.New("macOS does not say; Linux does, from 6.5 on")

func dirty(string) (bytes int64, err error) { return 0, errNoCachestat }

// ProbeDirty returns the reason why Changes cannot tell which files are on the disk.
func ProbeDirty(string) error { return errNoCachestat }
