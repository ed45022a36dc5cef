package cause

// What a node that hangs was seen to do.
const (
	HungOnLock        = "hung-on-lock"        // a thread waits for a lock
	HungBusy          = "hung-busy"           // it keeps a processor busy
	HungElsewhere     = "hung-elsewhere"      // neither
	HungWithoutStacks = "hung-without-stacks" // it printed no stacks that the judge can read
)

// SilentWithoutStacks is the kind of event about a node that may hang or wait for others, and printed no stacks.
const SilentWithoutStacks = "silent-without-stacks"

// SilentWithStacks is the kind of event about such a node that has printed its stacks.
const SilentWithStacks = "silent-with-stacks"

// StalledStart is the cause if a node sits idle and does not listen on its PORT.
const StalledStart = "stalled-start"
