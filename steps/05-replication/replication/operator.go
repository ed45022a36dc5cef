package replication

import (
	"encoding/base32"
	"encoding/binary"
	"errors"
	"fmt"

	"zeyrho/steps/04-journal/machine"
)

// In this step an operator chooses every leader: the first by creating the cluster, and each later one by promoting it.

// Promote makes this node the leader, in a term later than any it has heard of. Any entry that this node's log lacks
// is lost. So the operator must compare the logs of a majority of the nodes, and promote the node whose log is the
// most up to date. Step 07 automates that.
func (r *Replication) Promote() error {
	switch {
	case r.Leads:
		return fmt.Errorf("%v is already the leader, in term %v", r.Self, r.Term)
	case r.Log.Last().Index == 0:
		return fmt.Errorf("%v has an empty log: promoting it would lose all data", r.Self)
	}
	r.BecomeLeader(r.Term.Next(r.Self), nil)
	return nil
}

// beginCluster begins the log of a new cluster, led by this node. Its first entry holds the
// settings, and among them the cluster's ID.
func (r *Replication) beginCluster(s machine.Settings) error {
	if r.Log.Last().Index > 0 {
		return errors.New("a new cluster needs an empty disk; this disk already holds a log, so start without -new")
	}

	random := binary.LittleEndian.AppendUint64(nil, r.Env.Rand())
	random = binary.LittleEndian.AppendUint64(random, r.Env.Rand())
	s.Incarnation = base32.StdEncoding.EncodeToString(random)[:12]

	s, err := s.Complete()
	r.BecomeLeader(r.Term.Next(r.Self), machine.AppendSettings(nil, s))
	return err
}
