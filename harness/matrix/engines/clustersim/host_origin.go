package clustersim

import (
	"io/fs"
	"slices"

	"zeyrho/harness/rig/memdisk"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/origin"
)

// In a plan with backups, a host does what the steps' programs do around a node: package origin checks its
// directory, and the history of every message. Other plans never copy a disk, and do without that.

// inodes is a disk as package origin sees it. All its files have one inode number, and a copy has another.
type inodes struct {
	*memdisk.Disk
	inode uint64
}

// Identify implements origin.Disk.
func (f inodes) Identify(name string) (origin.Identity, error) {
	if !slices.Contains(f.Names(), name) {
		return origin.Identity{}, fs.ErrNotExist
	}
	return origin.Identity{Inode: f.inode}, nil
}

// openNode opens the host's node, unless package origin refuses its directory.
func (h *host) openNode(fresh bool) (p *process, err error) {
	if h.w.backups == nil {
		return h.w.open(h.id, h.plan(), fresh, env{h}, h.disk)
	}

	h.origin, err = origin.Open(inodes{h.disk, h.inode}, fresh)
	if err != nil {
		return nil, err
	}
	type restorable struct {
		*memdisk.Disk
		*origin.Origin
	}
	p, err = h.w.open(h.id, h.plan(), fresh, env{h}, restorable{h.disk, h.origin})
	if err != nil {
		return nil, err
	}
	return p, h.origin.Accept()
}

// history returns the history of the host's directory, as of its latest start.
func (h *host) history() string {
	if h.origin == nil {
		return origin.NoHistory
	}
	return h.origin.History()
}

// admits reports whether the host's process takes a message from a node of that history.
func (h *host) admits(m node.Message, history string) bool {
	if h.origin == nil {
		return true
	}
	from := h.w.all[m.From-1]
	c := origin.Contact{From: m.From, History: history, SenderIsNamed: h.names(from), AddressIsConfirmed: from.names(h)}
	c.Add(m.Body)

	wasEmpty := h.history() == origin.NoHistory
	err := h.origin.Admit(c)
	if h.crashIfDue() { // an empty directory may have persisted something
		return false
	}
	if wasEmpty {
		h.w.checkAdmission(h, m, history, err)
	}
	if err != nil {
		h.w.count(otherHistory, 1)
	}
	return err == nil
}

// names reports whether the host's -peers names another node. As in docs/running.md, that flag names the
// nodes that were there when the host was first started.
func (h *host) names(other *host) bool {
	return !other.learns() || other.id < h.id || other == h.w.plane
}

// isOutsider reports whether the host's directory is of another history than the cluster's, or can no longer
// adopt that. Nothing is promised about such a node, and clients do not use it. It must merely do the cluster no harm.
func (h *host) isOutsider() bool {
	return h.misled || h.history() != origin.NoHistory && h.history() != h.w.backups.history
}
