// Package machine applies log entries to the map and the session table.
//
// The first entry of a log holds the settings; every other entry is the record of a request. The
// state machine gets the entries one by one, in order, and does not know where the log is stored
// or when an entry is durable.
//
// It is deterministic: two state machines that get the same entries reach the same state, whether
// on one computer before and after a crash or on two computers.
//
// # Retries
//
// In step 03, the check for a retry sits in front of the store. Here it is part of Apply.
// (Package durable checks first, but only to save a write when the answer is already known.)
// A request and its duplicate may both get into the log, even into the same batch. The first is
// executed, and the second gets the first's answer. Every replay decides the same way,
// because the decision depends only on the earlier entries.
//
// # Why the settings are an entry
//
// They include the size of the session table, and that size decides which sessions are
// evicted. So a replay must use the original size, whatever flags the program is restarted with.
//
// # Why a session's tag is random
//
// A session's name contains a tag. The tag is stored in the entry that opens the session, so
// that a replay gives the session the same name. It is 64 random bits, drawn when that entry
// is made.
//
// Step 03 can use a counter, because a restart loses the counter and all sessions together. Here, the
// end of the log may be lost while the rest survives. With -sync 100ms, a power failure can lose the
// entry that opened a session, and a counter would give the same name to the next client. Two clients
// would then share one session, and one of them could get the saved answer to the other's request.
package machine
