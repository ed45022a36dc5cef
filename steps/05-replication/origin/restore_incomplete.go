package origin

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/support/dump"
)

// If copying a backup fails, a file can be missing, too short, or full-sized with zeros at the end. A node would
// mistake such damage for a torn write after a crash. It would truncate the log, and go on without the last writes.
// The damage can be detected if the node was stopped cleanly before the backup was taken. Then no write can be
// torn, and the file "stopped" lists the size that each file should have.

// ErrIncomplete is wrapped by the error that Restore returns if a backup has a missing, short or damaged file.
var ErrIncomplete = errors.New("the backup is incomplete")

// checkComplete returns an error that names what each incomplete backup lacks, and says what to do.
func checkComplete(backups []backup) error {
	var all, whole, defects []string
	for _, b := range backups {
		all = append(all, fmt.Sprint(b.disk))
		if b.defect == "" {
			whole = append(whole, fmt.Sprint(b.disk))
		} else {
			defects = append(defects, fmt.Sprintf("%v: %s", b.disk, b.defect))
		}
	}
	if len(defects) == 0 {
		return nil
	}

	if len(whole) == 0 {
		whole = []string{"none of these"}
	}
	return fmt.Errorf(`%w, and nothing has been changed:
  %s
Copy the backup again. If that does not help, count the nodes whose copies are whole (%s).
If they are a majority, replace each incomplete copy with an empty directory, and restore the rest. That keeps every write that a majority had.
If not, you lose the fewest writes if you run this program with: restore -force %s`,
		ErrIncomplete, strings.Join(defects, "\n  "), strings.Join(whole, ", "), strings.Join(all, " "))
}

// warning returns what the operator should know about a backup that has been restored, or "".
func (b backup) warning() string {
	switch {
	case b.defect != "":
		return b.defect + ", so writes may be lost"
	case b.isUnclean():
		return "its node had not stopped cleanly, so there is no way to check that its log is whole"
	}
	return ""
}

// findDefect checks the backup against its files "origin" and "stopped". It describes the first missing or damaged file, or returns "".
func (b backup) findDefect() (string, error) {
	if errors.Is(b.change, errDamagedMark) {
		return errDamagedMark.Error(), nil
	}
	for _, name := range slices.Sorted(maps.Keys(b.stopped)) {
		size, exists := b.sizes[name]
		if !exists {
			return fmt.Sprintf("the file %s is missing", name), nil
		}
		if size < b.stopped[name] {
			return fmt.Sprintf("the file %s has %d bytes, but had %d when its node stopped", name, size, b.stopped[name]), nil
		}
	}

	epoch, err := node.LoadHardState(b.disk)
	switch {
	case !b.hasMark && b.stopped != nil: // "origin" must have existed: every release that writes the file "stopped" also writes "origin"
		return fmt.Sprintf("the file %q is missing", markFile), nil
	case errors.Is(err, node.ErrDamagedEpoch):
		return node.ErrDamagedEpoch.Error(), nil
	case err != nil:
		return "", err
	case epoch.Disk == 0:
		return fmt.Sprintf("the file %q is missing", node.EpochFile), nil
	case len(b.sizes) == 0: // a node creates its journal before the file "epoch", which exists, so the journal must have been lost
		return "the journal is missing", nil
	case !b.hasStartOfLog():
		return "the snapshot, or the journal's first file, is missing", nil
	case b.CleanStop && b.stopped == nil:
		return fmt.Sprintf("the file %q is missing", stoppedFile), nil
	case b.stopped == nil || b.isUnclean():
		return "", nil // the backup was taken from a crashed or running node, so a torn write is no defect
	}

	bad, err := dump.BadFiles(b.disk)
	if len(bad) == 0 {
		return "", err
	}
	return fmt.Sprintf("the file %s is damaged, although its node stopped cleanly", bad[0]), nil
}

// hasStartOfLog reports whether the backup has a snapshot, or the journal file that begins with entry 1.
func (b backup) hasStartOfLog() bool {
	isStart := func(name string) bool {
		return strings.HasSuffix(name, ".snapshot") || strings.TrimLeft(name, "0") == "1.journal"
	}
	return slices.ContainsFunc(slices.Collect(maps.Keys(b.sizes)), isStart)
}
