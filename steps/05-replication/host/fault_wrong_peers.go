package host

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"zeyrho/steps/04-journal/disk"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/support/place"
)

// Before step 07, only the flag -peers says which nodes vote. A leader that restarted without that flag would
// think that it was the only voter, and would commit writes alone. To detect that, a node persists the node
// IDs from the flag. It does not persist their addresses, which are allowed to change.

// votersFile holds one line: the names of this node and its peers in numerical order, as in "n1 n2 n3".
const votersFile = "voters"

// KeepVoters checks that the voters have not changed. It returns an error if the flags list different voters
// from those recorded in votersFile. If r has no log yet, or the file is missing, KeepVoters instead records
// the voters that the flags list.
//
// Pass true for joins if the node joins as a learner. The check is then skipped, unless the node's disk says
// that the node is the leader.
func (h *Host) KeepVoters(r *node.Replica, joins bool) error {
	named := h.Flags.voters()
	stored, err := os.ReadFile(filepath.Join(h.Flags.Dir, votersFile))
	recorded := strings.TrimSpace(string(stored))
	hasLog := r.Log.Last().Index > 0 && !h.Flags.New
	isLearner := joins && !r.Leads

	switch {
	case errors.Is(err, fs.ErrNotExist):
		return saveVoters(h.World.Disk, named)
	case err != nil:
		return place.Explain(err, h.Flags.Dir)
	case recorded == named:
		return nil
	case !hasLog:
		return saveVoters(h.World.Disk, named)
	case isLearner:
		return nil
	}
	return fmt.Errorf("its file %q names the nodes %.200q, but -id and -peers name %q. Another majority could lose writes, so name the same nodes; their addresses may change", votersFile, recorded, named)
}

// voters returns the contents of votersFile for these flags, without the final newline.
func (f *Flags) voters() string {
	ids := append(f.Others(), f.ID)
	slices.Sort(ids)
	var names []string
	for _, id := range ids {
		names = append(names, id.String())
	}
	return strings.Join(names, " ")
}

// saveVoters replaces the contents of votersFile with line. Once it has returned, they survive a power failure.
func saveVoters(d disk.Disk, line string) error {
	return node.Replace(d, votersFile, func(f disk.File) error { return f.Append([]byte(line + "\n")) })
}
