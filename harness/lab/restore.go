package lab

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"

	"zeyrho/harness/lab/promotion"
	"zeyrho/harness/util/slicesx"
)

// stored returns the IDs of the nodes that have a directory.
func (c *Cluster) stored() (ids []int, err error) {
	names, err := fs.Glob(os.DirFS(c.config.Dir), "n*")
	for _, name := range names {
		if id, err := strconv.Atoi(name[1:]); err == nil { // skips n1.log
			ids = append(ids, id)
		}
	}
	return ids, err
}

// restore runs the program's command "restore" on the nodes' directories, and reports whether it succeeded.
// It does so only if all that hold data are copies, which is no accident: somebody has copied the cluster.
// Otherwise nothing changes, and a copy among originals refuses to start and says why.
func (c *Cluster) restore(ctx context.Context) bool {
	ids, _ := c.stored() // startAll reports the error
	if len(ids) == 0 {
		return false
	}

	args := append(slices.Clone(c.config.verb), "restore")
	for _, id := range ids {
		args = append(args, filepath.Join(c.dir.String(), name(id)))
	}
	if exec.CommandContext(context.WithoutCancel(ctx), c.config.Program, args...).Run() != nil {
		return false
	}
	fmt.Fprintf(os.Stderr, "Restored %s, because it is a copy or predates the file \"origin\". Its nodes will not connect to the original cluster.\n", c.config.Dir)
	return true
}

// promoteRestored gives a restored cluster its first leader. All nodes are running. If one had no backup,
// "promote longest" refuses, but no log is missing then, so the promotion that it names loses nothing.
func (o *operator) promoteRestored(ctx context.Context) error {
	err := o.promoteLongest(ctx, io.Discard)
	if !errors.Is(err, promotion.ErrTooFew) {
		return err
	}

	all := o.look(ctx)
	logs := slicesx.Filter(all, func(v view) bool { return v.isVoter() && v.Cluster != "" })
	isMissing := func(v view) bool { return v.trouble != "" }
	isForeign := func(v view) bool { return !v.sameCluster(&logs[0]) }
	if len(logs) == 0 || slices.ContainsFunc(all, isMissing) || slices.ContainsFunc(logs, isForeign) {
		return err
	}
	best := slices.MaxFunc(logs, func(a, b view) int { return promotion.Compare(a.node(len(all)), b.node(len(all))) })
	return o.askToLead(ctx, best.name, best.url+"/promote", io.Discard)
}
