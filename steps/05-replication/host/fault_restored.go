package host

import (
	"errors"
	"fmt"

	"zeyrho/steps/04-journal/disk"
	"zeyrho/steps/05-replication/origin"
)

// openNode calls s.Open, once h knows whether d is a copy. If the step accepts the directory, it is
// an original from then on.
func (s Step) openNode(h *Host, d *disk.Dir) (err error) {
	h.Origin, err = origin.Read(d, fmt.Sprintf("%v of %s", h.Flags.ID, h.Flags.Cluster))
	if err != nil {
		return err
	}
	h.World.Disk = &dir{Dir: d, isCopy: h.Origin.Kind != origin.Original}

	if err := s.Open(h); err != nil {
		return errors.Join(err, h.Origin.Close())
	}
	if err := h.Origin.TakeOver(); err != nil {
		return h.closeNode(err)
	}
	h.warnOfOldMark(h.Origin.MarkRunning())
	return nil
}

// closeNode closes the node, and records a clean stop unless it has failed.
func (h *Host) closeNode(failed error) error {
	err := errors.Join(failed, h.Node.Close())
	if err == nil {
		h.warnOfOldMark(h.Origin.MarkStopped())
	}
	return errors.Join(err, h.Origin.Close())
}

// warnOfOldMark logs an error in renewing the mark. The node goes on, since a full disk can still be
// read. With an old mark, an original may be taken for a copy, or a clean stop for a crash.
func (h *Host) warnOfOldMark(err error) {
	if err != nil {
		h.Log.Warn("could not record that this node has started or stopped", "error", err)
	}
}
