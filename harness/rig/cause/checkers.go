package cause

// The checkers of package check whose findings the judge tells apart.
const (
	AnsweredChecker        = "answered"
	BankChecker            = "bank"
	CounterChecker         = "counter"
	CoverageChecker        = "coverage"
	DurabilityChecker      = "durability"
	GapChecker             = "gap"
	LinearizabilityChecker = "linearizability"
	LivenessChecker        = "liveness"
	ModelChecker           = "model"
	ScanChecker            = "scan"
	SerializabilityChecker = "serializability"
	SessionsChecker        = "sessions"
	VersionsChecker        = "versions"
)

// The names under which the judge's tests record what they have seen themselves; see check.Witness.
const (
	CatchUpChecker   = "catch-up"
	ChallengeChecker = "challenge"
	HelloChecker     = "hello"
	NumbersChecker   = "numbers"
	QuorumChecker    = "quorum"
	RetriedChecker   = "retried"
	TxnChecker       = "txn"
	TxnsChecker      = "txns"
)

// The findings that the rig adds to a run that has ended early.
const (
	CrashChecker   = "crash"
	HarnessChecker = "harness"
	OverdueChecker = "overdue"
)

// The checkers that judge every run, although no test lists them. An adapter records under these names.
const (
	RaftChecker      = "figure 2"   // the first broken rule of Raft, in a reader's cluster
	RestChecker      = "rest"       // the counters of our nodes, which must be zero once all requests have ended
	SecondActChecker = "second-act" // the second act of a run of our cluster; package clustersim says what that is for
)
