// Package groupserver wraps step 08's server for a node that belongs to a group, and handles the requests
// whose keys are locked, moving or another group's.
//
// The state machine never waits: it applies such a request's entry as a no-op, and reports it as deferred. The
// server then waits for the lock or the move, finishes the transaction or move itself if its client seems to
// have died, and logs the request again. If the key belongs to another group, it redirects the client.
//
// Programs reach this package through partition.Serve, and so do its tests. The comments of packages
// partition and coordinator list the routes.
package groupserver
