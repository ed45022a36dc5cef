package command

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"

	"zeyrho/steps/04-journal/disk"
	"zeyrho/steps/05-replication/host"
	"zeyrho/steps/05-replication/origin"
	"zeyrho/steps/08-transactions/shards"
	"zeyrho/steps/08-transactions/shards/partition"
	"zeyrho/steps/support/program"
)

// restoredFile is the name of an empty marker file in a node's directory. The file means "this node was restored
// from a backup". Package origin reports a restore only at the first start, so the file is needed to remember the
// restore after a restart. The file is removed once the restore is recorded in the group's log, or once the
// group's leader shows that no such record is needed.
const restoredFile = "restored"

const forceCopyUsage = "with -group: start although -dir was copied while its node was running, or after a crash.\n" +
	"The groups may then hold half a transaction"

// checkBackup returns an error if the node's directory is a backup of a node that was not stopped cleanly. Backups
// of running groups can disagree. Suppose group a is copied, then alice in group a pays zoe in group b, and then
// group b is copied. Each copy is a valid log, but after a restore both alice and zoe have the money.
func (g *groupFlags) checkBackup(h *host.Host) error {
	if g.self == "" || g.forceCopy || !h.Origin.Unclean() {
		return nil
	}
	return errors.New("it is a copy of a node that was not stopped cleanly, so the groups may hold half a transaction. " +
		"Restore a backup that was taken while all groups were stopped. If you have nothing better, add -force-copy")
}

// restoredHistory returns the history ID of a node's directory: an ID that changes with every restore from a
// backup. It returns "" if the node's cluster was never restored.
func restoredHistory(o *origin.Origin) string {
	if history := o.History(); origin.IsRestored(history) {
		return history
	}
	return ""
}

// recordRestore creates the marker file restoredFile if the node's group might have lost log entries. The lost
// entries could include a move of keys between groups, so the group must check with the others before it serves.
// Entries can be lost in two ways: by a restore from a backup, or when an operator forces the group to continue
// with one node's log.
func (g *groupFlags) recordRestore(h *host.Host) error {
	if g.node == nil { // this node runs the control plane, which stores no keys and so cannot miss a move
		return nil
	}
	d := h.World.Disk
	files, err := d.List()
	if err != nil {
		return err
	}
	recorded := slices.Contains(files, restoredFile)
	_, justRestored := h.Origin.Restores()
	if !recorded && !justRestored && !g.node.Forced {
		return nil
	}

	group, err := shards.GroupOf(g.node)
	if err != nil || group == "" {
		return err
	}
	if err := createEmpty(d, restoredFile); err != nil {
		return err
	}
	if g.self == "" {
		return fmt.Errorf("it has restored data of group %q, which must hear from the other groups: start it with -group %[1]s", group)
	}
	g.restored = d
	return nil
}

// createEmpty creates an empty file unless it exists, and syncs the directory so that it survives a power failure.
func createEmpty(d disk.Disk, name string) error {
	f, err := d.Create(name)
	if err == nil {
		err = f.Close()
	}
	if err != nil && !errors.Is(err, fs.ErrExist) {
		return err
	}
	return d.SyncDir()
}

// markRestored tells the server in o that the node was restored from a backup, if recordRestore has detected a
// restore. It also gives the server a function that removes the marker file restoredFile.
func (g *groupFlags) markRestored(o program.Opened) {
	if d := g.restored; d != nil {
		partition.MarkCopy(o, func() error { return errors.Join(d.Remove(restoredFile), d.SyncDir()) })
	}
}
