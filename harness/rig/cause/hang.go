package cause

// What a node that hangs was seen to do.
const (
	HungOnLock        = "hung-on-lock"        // a thread waits for a lock
	HungBusy          = "hung-busy"           // it keeps a processor busy
	HungElsewhere     = "hung-elsewhere"      // neither
	HungWithoutStacks = "hung-without-stacks" // it printed no stacks that the judge can read
	HungWithOneStack  = "hung-with-one-stack" // it is a Python without the GIL, which has left out all threads but one
)

// Silent is the kind of event about a node that has kept a probe waiting, but is not known to hang.
const Silent = "silent"

// LateUnknown is the kind of event about a node that has answered a probe only after seconds, and with 500.
const LateUnknown = "late-unknown"

// StalledStart is the cause if a node sits idle and does not listen on its PORT.
const StalledStart = "stalled-start"
