package controlplane

import (
	"cmp"
	"time"

	"zeyrho/steps/05-replication/node"
)

// Mode says how the plane chooses a leader, and how sure a leader must be that it still leads.
type Mode string

// The modes. Each fixes a flaw of the previous mode.
const (
	// Any picks any server that answers. Entries missing from its log are lost.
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

// Config is the same for the plane and all agents. A zero field means the default.
type Config struct {
	ID      node.ID       // the plane's ID, which no server may have
	Mode    Mode          // default Confirmed
	Timeout time.Duration // how long a leader may be silent; default 500 ms
}

// withDefaults returns c with its zero fields set to the defaults.
func (c Config) withDefaults() Config {
	c.Mode = cmp.Or(c.Mode, Confirmed)
	c.Timeout = cmp.Or(c.Timeout, 500*time.Millisecond)
	return c
}
