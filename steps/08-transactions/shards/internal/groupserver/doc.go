// Package groupserver wraps step 08's server for a node that belongs to a group. It handles requests for
// keys that are locked, are being moved, or belong to another group.
//
// The state machine never waits. If a request's key is locked or being moved, the state machine applies the entry
// as a no-op, and reports the request as deferred. The server then waits for the transaction or move that is in
// the way. If the client that began it seems to have died, the server finishes it. Then the server appends the
// request to the log again. If the key belongs to another group, the server redirects the client.
//
// Programs use this package through partition.Serve, and so do its tests. The HTTP routes are listed in the
// documentation of packages partition and coordinator.
package groupserver
