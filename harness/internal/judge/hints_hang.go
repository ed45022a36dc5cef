package judge

import "zeyrho/harness/internal/cause"

// hangHints holds the hints for a node that hangs, by what it was seen to do.
var hangHints = map[string]string{
	cause.HungOnLock: "Find out who holds that lock. It may be a thread that is not at a lock, and waits for something else or does something slow. " +
		"It may be a caller in the same stack, so that the thread waits for itself: a deadlock. If it is neither, look for a return or an error that skips the unlock.",
	cause.HungBusy: "Look for an endless loop in these stacks.",
	cause.HungElsewhere: "The judge sees no thread that waits for a lock. If one of these is handling a request, find out what it waits for. " +
		"If none is, check that your server takes several connections at once, and that every path sends an answer.",
	cause.HungWithoutStacks: "A deadlock or an endless loop would look like this, and so would a server that takes one connection at a time. " + hintGetStacks,
}

const hintGetStacks = "Stacks would tell, but the judge got none. Go and Java print them on SIGQUIT. In Python, add faulthandler.register(signal.SIGQUIT) and run the test again. " +
	"Otherwise start the store by hand, make it hang, and attach a debugger: gdb -p PID -batch -ex 'thread apply all bt', or node inspect -p PID."
