package controlplane

import (
	"cmp"
	"time"

	"zeyrho/steps/05-replication/node"
)

// Mode selects how the control plane chooses a leader, and whether a leader confirms its leadership before it answers a read.
type Mode string

// The modes. Each fixes a flaw of the previous mode.
const (
	// Any picks any live server as leader, however far behind it is. Entries missing from its log are lost.
	Any Mode = "any"
	// Longest fences the old leader, so that it can commit no more writes. It then picks a server whose log is
	// at least as up to date as the logs of a quorum. That server has every acknowledged write. But the old
	// leader goes on answering reads until it hears that it was replaced.
	Longest Mode = "longest"
	// Confirmed lets a leader answer a read only if a quorum has confirmed its leadership since the read arrived.
	//
	// The flag's value is "leases", although this mode uses none. Leases are another solution to the same problem:
	// the control plane appoints a leader for a fixed time, and appoints no other until that time is up. But
	// leases rely on clocks.
	Confirmed Mode = "leases"
)

// Config holds the settings that the control plane and all its agents must share. A zero field means the default.
type Config struct {
	ID      node.ID       // the control plane's node ID, which must differ from every server's
	Mode    Mode          // default Confirmed
	Timeout time.Duration // how long a leader may be silent before it is replaced; default 500 ms
}

// withDefaults returns c with its zero fields set to the defaults.
func (c Config) withDefaults() Config {
	c.Mode = cmp.Or(c.Mode, Confirmed)
	c.Timeout = cmp.Or(c.Timeout, 500*time.Millisecond)
	return c
}
