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

// A transfer that fails can leave a file short or missing, or at its full size with zeros at the end. A node would
// take such a log for one that a crash has torn, truncate it, and go on without the last writes. But if the node
// was stopped cleanly before the backup, the file "stopped" has the true sizes, and no write was torn.

// ErrIncomplete is wrapped by the error of Restore for a backup that lacks something that its node had.
var ErrIncomplete = errors.New("the backup is incomplete")

// checkComplete returns an error that names what each incomplete backup lacks, and says what to do.
func checkComplete(backups []backup) error {
	var defects, whole []string
	for _, b := range backups {
		defect, err := b.defect()
		switch {
		case err != nil:
			return fmt.Errorf("%v: %w", b.disk, err)
		case defect != "":
			defects = append(defects, fmt.Sprintf("%v: %s", b.disk, defect))
		default:
			whole = append(whole, fmt.Sprint(b.disk))
		}
	}
	if len(defects) == 0 {
		return nil
	}

	others := "If another node's copy is whole, you can"
	if len(whole) > 0 {
		others = fmt.Sprintf("Or go on with what is whole (%s):", strings.Join(whole, ", "))
	}
	return fmt.Errorf("%w, and nothing has been changed:\n  %s\n"+
		"Copy the backup again. %s replace each incomplete copy with an empty directory, and restore the rest. "+
		`To use the copies as they are, and lose the writes that all of them lack, type "restore -force" (see docs/running.md)`,
		ErrIncomplete, strings.Join(defects, "\n  "), others)
}

// defect describes the first thing that the backup lacks according to its own records, or returns "".
func (b backup) defect() (string, error) {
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

	number, err := node.DiskNumber(b.disk)
	switch {
	case errors.Is(err, node.ErrDamagedEpoch):
		return node.ErrDamagedEpoch.Error(), nil
	case err != nil:
		return "", err
	case number == 0:
		return fmt.Sprintf("the file %q is missing", node.EpochFile), nil
	case len(b.sizes) == 0: // a node creates its journal before its epoch file
		return "the journal is missing", nil
	case b.stopped == nil || b.isUnclean():
		return "", nil // its node crashed or was running, so a torn write is to be expected
	}

	bad, err := dump.BadFiles(b.disk)
	if len(bad) == 0 {
		return "", err
	}
	return fmt.Sprintf("the file %s is damaged, although its node stopped cleanly", bad[0]), nil
}
