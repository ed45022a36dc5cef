package catchup

import (
	"cmp"
	"errors"
	"fmt"

	"zeyrho/steps/03-server/session"
	"zeyrho/steps/04-journal/disk"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/06-catchup/snapshot"
	"zeyrho/steps/06-catchup/tree"
)

// Stored is the snapshot on a node's disk, if there is one, and the members that the log has
// announced. It is a node.Snapshot.
type Stored struct {
	Config
	Members []snapshot.Member // the members, as of the last applied entry
	Changed func()            // called when they change

	disk  disk.Disk
	found bool
	at    node.Position
	size  int64
}

// NewStored returns the snapshot that is on d.
func NewStored(d disk.Disk, c Config) *Stored {
	c.Every = cmp.Or(c.Every, 8<<20)
	if c.Map == nil {
		c.Map = func(t *tree.Map) Map { return t }
	}
	if c.Table == nil {
		c.Table = func(node.ID, string) {}
	}
	return &Stored{Config: c, disk: d}
}

// NewMap returns an empty map, for a log that is applied from its first entry.
func (s *Stored) NewMap() machine.Map {
	s.Members = nil
	return s.Map(tree.New())
}

// Load implements node.Snapshot.
func (s *Stored) Load() (b node.Base, m *machine.Machine, err error) {
	s.Members = nil
	index := s.at.Index
	if !s.found {
		index, err = snapshot.Find(s.disk)
		s.found = true
	}
	if err != nil || index == 0 {
		return b, nil, err
	}
	r, size, err := snapshot.Read(s.disk, snapshot.Name(index))
	if errors.Is(err, snapshot.ErrDamaged) {
		err = fmt.Errorf("%w. Nothing has been changed. An earlier snapshot would not do, because the log may have been cut for this one. %s", err, node.AfterDamage)
	}
	if err != nil {
		return b, nil, err
	}
	s.at, s.size = r.Position, size
	m, err = s.restore(r)
	return r.Base, m, err
}

func (s *Stored) restore(r snapshot.State) (*machine.Machine, error) {
	s.Members = r.Members
	sessions, err := session.Import(r.Sessions)
	return machine.Restore(sessions, s.Map(r.Map.Thaw())), err
}

// Forget implements node.Snapshot.
func (s *Stored) Forget() error {
	name := snapshot.Name(s.at.Index)
	s.at, s.size = node.Position{}, 0
	return errors.Join(s.disk.Remove(name), s.disk.SyncDir())
}
