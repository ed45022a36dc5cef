package host

import (
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"regexp"
)

// mayBeLost is the price of -force-new-cluster.
const mayBeLost = "Writes that this node lacks are lost, even if they were acknowledged, and their versions will be used again. " +
	"Writes that it has take effect, even if they were never acknowledged. All sessions end. " +
	"The other members can rejoin only with empty directories"

var clusterID = regexp.MustCompile(`^[A-Z2-7]{12}$`)

// forceFlag adds the flag -force-new-cluster to fs. Its value names the cluster to give up, so the
// flag works only once, however long it stays in a service file.
func forceFlag(fs *flag.FlagSet, id *string) {
	set := func(text string) error {
		if text != "" && !clusterID.MatchString(text) {
			return errors.New(`it must be the ID of the cluster to give up: the field "cluster" in this node's GET /status`)
		}
		*id = text
		return nil
	}
	fs.Var(&word{"", set}, "force-new-cluster", "the last resort, when a majority is gone for good: give up the cluster with this `ID` (\"cluster\" in GET /status)\n"+
		"and make this node the only member of a new one.\n"+mayBeLost)
}

// logForce says what -force-new-cluster has done, if it was given.
func logForce(log *slog.Logger, p Part, old string) {
	switch {
	case old == "":
	case p.Failover.Forced:
		log.Warn(fmt.Sprintf("-force-new-cluster: %v has left cluster %s, with its log up to %v, and is the only member of cluster %s. %s",
			p.Node.Self, old, p.Node.Log.Last(), p.Node.Log.ClusterID, mayBeLost))
	default:
		log.Warn(fmt.Sprintf("-force-new-cluster does nothing and can be removed: this directory is not of cluster %s", old), "cluster", p.Node.Log.ClusterID)
	}
}
