package cmdline

// Exit statuses. Anything but 0 is worth a look.
const (
	ExitOK           = 0 // everything came out as expected
	ExitViolation    = 1 // a guarantee was broken, or a planned failure did not happen
	ExitInconclusive = 2 // nothing was broken, but something could not be judged
	ExitUsage        = 3 // the command line makes no sense, or the harness could not work
	ExitInterrupted  = 130
)
