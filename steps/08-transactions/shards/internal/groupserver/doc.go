// Package groupserver wraps step 08's server for a node that belongs to a group, and handles the requests
// whose keys are locked, moving or another group's.
//
// The state machine never waits: it defers such an entry. The server waits for the lock or the move,
// finishes what a dead client has left behind, and logs the request again. If the key belongs to another
// group, it redirects the client.
//
// Programs reach this package through partition.Serve, and so do its tests. The comments of packages
// partition and coordinator list the routes.
package groupserver
