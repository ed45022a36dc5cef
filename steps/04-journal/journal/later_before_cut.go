package journal

import (
	"errors"
	"io"

	"zeyrho/steps/04-journal/disk"
)

// announceCut calls the hook Config.BeforeCut, if it is set, before f is truncated at the given offset.
func (j *Journal) announceCut(f disk.File, at int64) error {
	if j.config.BeforeCut == nil {
		return nil
	}
	unfinished, err := endsInFrame(f, j.last().seed(), at)
	if err != nil {
		return err
	}
	return j.config.BeforeCut(unfinished)
}

// endsInFrame reports whether the file f ends in the middle of the frame that starts at the given
// offset. It returns false if that frame's header is corrupt.
func endsInFrame(f disk.File, s seed, at int64) (bool, error) {
	size, err := f.Size()
	if err != nil {
		return false, err
	}
	payload := size - at - frameHeader
	if payload < 0 {
		return true, nil
	}

	b := make([]byte, frameHeader)
	if _, err := f.ReadAt(b, at); err != nil && !errors.Is(err, io.EOF) {
		return false, err
	}
	h, err := readHeader(b, s)
	trusted := err == nil // if the header is corrupt, h.length may be wrong, so don't compare it
	return trusted && payload < int64(h.length), nil
}
