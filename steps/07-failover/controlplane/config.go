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
	// Longest fences the old leader and picks a log that is at least as up to date as a quorum's,
	// and so holds every acknowledged write. But the old leader goes on answering reads until it
	// hears that it was replaced.
	Longest Mode = "longest"
	// Confirmed lets a leader answer a read only if a quorum has confirmed its leadership since the read arrived.
	// (The flag calls it "leases", after another solution to the same problem: the plane lets a leader lead
	// for a fixed time, and names no other until that time is up. But that solution relies on the clocks.)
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
