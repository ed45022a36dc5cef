package host

import (
	"errors"
	"fmt"
	"log/slog"
	"regexp"
	"strings"

	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/07-failover/store"
)

// mayBeLost is the warning about the data that -force-new-cluster can lose. It appears in the flag's help and in the log.
const mayBeLost = "Writes that this node lacks are lost, even if they were acknowledged, and their versions will be used again. " +
	"Writes that it has take effect, even if they were never acknowledged. All sessions end. " +
	"The other members can rejoin only with empty directories"

const forceUsage = "the last resort, when a majority is gone for good: with `NODE:CLUSTER` (\"id\" and \"cluster\" in GET /status),\n" +
	"that node gives up that cluster and becomes the only member of a new one.\n" + mayBeLost

var clusterID = regexp.MustCompile(`^[A-Z2-7]{12}$`)

// force is the value of -force-new-cluster, such as n2:ABCDEFGH2345. The value names the cluster to abandon,
// so the flag takes effect only once, even if it is left in a service file. It also names the surviving node,
// so that nodes which share a service file don't each start a cluster of their own.
type force struct {
	survivor node.ID // the node that is to start the new cluster; 0 if the flag was not given
	cluster  string
}

func (f force) String() string {
	if f.survivor == 0 {
		return ""
	}
	return f.survivor.String() + ":" + f.cluster
}

// clusterFor returns the ID of the cluster that the given node must abandon, or "" if the flag doesn't name that node.
func (f force) clusterFor(id node.ID) string {
	if id != f.survivor {
		return ""
	}
	return f.cluster
}

// Set implements flag.Value.
func (f *force) Set(text string) error {
	if text == "" {
		*f = force{}
		return nil
	}
	name, cluster, _ := strings.Cut(text, ":")
	survivor, err := node.ParseID(name)
	if err != nil || !clusterID.MatchString(cluster) {
		return errors.New(`it must be NODE:CLUSTER, the fields "id" and "cluster" in GET /status of the node to carry on with`)
	}
	*f = force{survivor, cluster}
	return nil
}

// logForce logs what -force-new-cluster has done, if it was given.
func (o *Options) logForce(log *slog.Logger, n *store.Node) {
	f := o.force
	switch {
	case f.survivor == 0:
	case n.Forced:
		log.Warn(fmt.Sprintf("-force-new-cluster: %v has left cluster %s, with its log up to %v, and is the only member of cluster %s. %s",
			n.Self, f.cluster, n.Log.Last(), n.Log.ClusterID, mayBeLost))
	default:
		self := force{n.Self, n.Log.ClusterID}
		log.Warn(fmt.Sprintf("-force-new-cluster does nothing and can be removed: it is for %v, and this is %v", f, self))
	}
}
